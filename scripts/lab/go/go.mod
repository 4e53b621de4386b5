module praetorlab

go 1.19
