"""What a plan read on the controller, so that its apply need not read it again. The seam is `source.outside`."""
