#!/bin/bash
# index.sh FOLDER [EXAMPLES]: unpacks the genome of the lambda phage and indexes it, for the aligner and for the caller.
set -euo pipefail

examples=${2:-${BOWTIE2_EXAMPLES:-/usr/share/doc/bowtie2/examples}}
[ -d "$examples/reference" ] || { echo "no genome in $examples: apt-get install bowtie2-examples" >&2; exit 1; }

mkdir "$1"
zcat -f "$examples"/reference/lambda_virus.fa* > "$1/lambda_virus.fa"
bowtie2-build --quiet "$1/lambda_virus.fa" "$1/lambda_virus"
samtools faidx "$1/lambda_virus.fa"
