site_names: [shop, blog]
site_port: 8080
