using System.Collections.Frozen;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// Finds references such as <c>Output["reslt.txt"]</c> that name nothing which their activity declares.
/// </summary>
/// <remarks>
/// A path may leave out the declared folder that holds it, and a declaration does not say whether it is a folder. So a
/// path is refused only if all declared outputs are of a known file type, or if it is a near miss of one.
/// </remarks>
internal static class OutputSpelling
{
    private const int MaxNamed = 5;
    private const int MinStemLength = 4;

    private static readonly FrozenSet<string> s_fileTypes = (
        "txt csv tsv json jsonl xml yaml yml toml md html pdf log err dat bin gz bgz bz2 xz zst zip tar tgz png jpg "
        + "jpeg gif svg tif tiff mp4 fa fna faa fasta fq fastq fai sam bam bai cram crai vcf bcf tbi csi bed gff gtf "
        + "h5 hdf5 h5ad nc nxs fits root npy npz pkl pt rds mat pdb cif mrc xyz xlsx ipynb py sh").Split(' ')
        .Select(type => "." + type).ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>One problem for each such reference.</summary>
    internal static IEnumerable<CampaignProblem> In(IReadOnlyList<ActivitySpec> activities)
    {
        ILookup<string, ActivitySpec>? producers = null;
        foreach (ActivitySpec reader in activities)
        {
            foreach (ActivityInput input in reader.Inputs)
            {
                if (input.Ref is DataRef.Output { Path.Length: > 0 } read
                    && (producers ??= activities.ToLookup(activity => activity.Name))[read.Activity].FirstOrDefault()
                        is { Outputs.Count: > 0, OutputPatterns.Count: 0 } producer
                    && RemedyFor(read.Path, [.. producer.Outputs.Select(output => output.BaseName)]) is { } remedy)
                {
                    yield return new CampaignProblem(
                        reader.Name,
                        $"it reads '{Printable.Of(read.Path, 100)}' of '{Printable.Of(producer.Name, 60)}', which does "
                            + "not declare it",
                        remedy);
                }
            }
        }
    }

    /// <summary>Whether a name has a known file type, and so is not that of a folder.</summary>
    internal static bool IsFile(string name) => s_fileTypes.Contains(Path.GetExtension(name));

    private static string? RemedyFor(string path, string[] declared)
    {
        string first = path.Split('/')[0];
        if (declared.Contains(first) || declared.Append(first).Any(Placeholders.Any.IsMatch))
        {
            return null;
        }

        string? near = declared.FirstOrDefault(name => IsNearMiss(first, name));
        if (near is null && !declared.All(IsFile))
        {
            return null;
        }

        string? meant = near ?? declared.FirstOrDefault(name => name == RefPath.BaseName(path))
            ?? EditDistance.Nearest(first, declared);
        return (meant is null
                ? $"it declares {Printable.Of(string.Join(", ", declared.Take(MaxNamed)), 300)}"
                : $"did you mean '{Printable.Of(meant, 100)}'?")
            + " (for a file in a declared folder, write FOLDER/FILE)";
    }

    // Names that differ in a number, as plot1 does from plots, are a series and not a typing error.
    private static bool IsNearMiss(string written, string declared)
    {
        int stem = Path.GetFileNameWithoutExtension(declared).Length;
        return stem >= MinStemLength
            && Math.Abs(written.Length - declared.Length) <= 2
            && Path.GetExtension(written).Equals(Path.GetExtension(declared), StringComparison.OrdinalIgnoreCase)
            && written.Where(char.IsAsciiDigit).SequenceEqual(declared.Where(char.IsAsciiDigit))
            && EditDistance.Of(
                written.ToUpperInvariant(), declared.ToUpperInvariant()) <= (stem > MinStemLength + 1 ? 2 : 1);
    }
}
