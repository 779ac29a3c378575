#!/usr/bin/env bash
# Writes a small project for the tumour/normal pipeline into a folder: two patients, five samples of two lanes each.
# The reads are slices of those in Debian's bowtie2-examples.
#
#   example-data.sh FOLDER
set -eu
examples=${BOWTIE2_EXAMPLES:-/usr/share/doc/bowtie2/examples}
mkdir -p "${1:?name the folder to write to}/reads"
cd "$1"

zcat "$examples/reference/lambda_virus.fa.gz" | sed '1s/>.*/>lambda/' >genome.fa
printf 'lambda\t%d\t%d\n' 0 16000 16000 32000 32000 48502 >intervals.bed
printf '%s\n' 'input: samples.csv' 'genome: genome.fa' 'intervals: intervals.bed' >params.yaml

echo patient,sample,status,lane,fastq_1,fastq_2 >samples.csv
slice=0
for row in P1,P1_N,normal P1,P1_T,tumour P2,P2_N,normal P2,P2_T,tumour P2,P2_R,tumour; do
  IFS=, read -r _ sample _ <<<"$row"
  for lane in L001 L002; do
    for mate in 1 2; do
      zcat "$examples/reads/reads_$mate.fq.gz" | awk -v slice=$slice 'int((NR - 1) / 4000) == slice' |
        gzip -n >"reads/${sample}_${lane}_R$mate.fq.gz"
    done
    echo "$row,$lane,reads/${sample}_${lane}_R1.fq.gz,reads/${sample}_${lane}_R2.fq.gz" >>samples.csv
    slice=$((slice + 1))
  done
done
