word: from the file
