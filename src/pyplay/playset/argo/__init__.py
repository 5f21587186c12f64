"""Converting Argo CD's ApplicationSet manifests into playsets."""
