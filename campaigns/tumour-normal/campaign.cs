#!/usr/bin/env -S swarm campaign run
// Aligns paired reads, and calls the variants of each tumour together with its patient's normal sample.
using Swarm.Sdk;
using static Swarm.Sdk.StepFile;

var c = new Campaign("tumour-normal");
var input = c.Parameter<UserFile>("input", "Sample sheet");
var genome = c.Parameter<UserFile>("genome", "FASTA file");
var intervals = c.Parameter<UserFile>("intervals", "BED file");
var markdup = c.Parameter("markdup", "Mark duplicates", true);
var minQual = c.Parameter("min_qual", "Lowest QUAL", 20);

var samples = c.ReadSheet(input).By("sample");
var regions = File.ReadLines(intervals.Path).Where(l => l != "").Select(l => l.Split())
    .Select(f => $"{f[0]}:{int.Parse(f[1]) + 1}-{f[2]}");
var index = c.Step("index").Bash($"mkdir {Out("ref")}; cd ref; cp ../{genome} g.fa; samtools faidx g.fa; bowtie2-build -q g.fa g");
Dictionary<string, Activity> bams = [];
List<Activity> qc = [];

foreach (var (s, rows) in samples)
{
    var lanes = rows.Select(r => c.Step("align", s, r["lane"]).Bash($"""
        bowtie2 -p $SWARM_CORES -x {index}/g -1 {r.File("fastq_1")} -2 {r.File("fastq_2")} --rg-id {s}.{r["lane"]} --rg SM:{s} |
        samtools fixmate -m - - | samtools sort -o {Out("lane.bam")}
        """));
    var bam = Result($"{s}/{s}.bam");
    bams[s] = c.Step("merge", s).Bash($"""
        samtools merge - {lanes} | {(markdup ? "samtools markdup - -" : "cat"):raw} > {bam}
        samtools index {bam} {bam + ".bai"}
        """);
    qc.Add(c.Step("flagstat", s).Bash($"samtools flagstat {bams[s]} > {Result($"{s}/{s}.flagstat")}"));
}

var normal = samples.Where(s => s.Rows[0]["status"] == "normal").ToLookup(s => s.Rows[0]["patient"], s => s.Value);
foreach (var (t, rows) in samples.Where(s => s.Rows[0]["status"] != "normal"))
{
    var n = normal[rows[0]["patient"]].ToList() is [var one] ? one : throw rows[0].Error("its patient needs one 'normal'");
    var p = $"{t}_vs_{n}";
    var parts = regions.Select(r => c.Step("call", p, r).Bash(
        $"bcftools mpileup -Ou -f {index}/g.fa -r {r} {bams[n]} {bams[t]} | bcftools call -mv -o {Out("part.vcf")}"));
    var vcf = c.Step("gather", p).Bash($"bcftools concat {parts} | bcftools view -i 'QUAL>={minQual}' -o {Result($"{p}/{p}.vcf.gz")}");
    qc.Add(c.Step("stats", p).Bash($"bcftools stats {vcf} > {Result($"{p}/{p}.stats")}"));
}

c.Step("report").Bash($"(grep -HE 'mapped \\(|of SNPs:' {qc.Survivors()}; echo Missing: $SWARM_MISSING) > {Result("report.txt")}");
await c.DispatchAsync();
