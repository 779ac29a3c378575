namespace Swarm.Model;

/// <summary>The limits of user metadata.</summary>
/// <remarks>
/// They are checked at submission and never when the log is read. An older agent skips metadata, so it must not decide
/// whether a campaign in the log is valid.
/// </remarks>
internal static class MetadataLimits
{
    internal const int MaxKeys = 32;
    internal const int MaxKeyLength = 64;
    internal const int MaxValueLength = 1024;
    internal const int MaxOutputs = 256;
    internal const int MaxInputs = 100_000;

    /// <exception cref="CampaignInvalidException">A limit is exceeded.</exception>
    internal static void Require(CampaignGraph graph)
    {
        if (Check(graph.Settings, graph.Latest) is { IsEmpty: false } problems)
        {
            throw new CampaignInvalidException(problems.Kept, problems.Unlisted);
        }
    }

    internal static ProblemList Check(CampaignSettings settings, IEnumerable<ActivitySpec> activities)
    {
        ProblemList problems = new();
        Check(null, "the campaign's metadata", settings.Metadata, problems);
        Check(null, "inputs", settings.InputMetadata, MaxInputs, problems);
        foreach (ActivitySpec activity in activities.Where(one => one.Metadata.Count + one.OutputMetadata.Count > 0))
        {
            Check(activity.Name, "its metadata", activity.Metadata, problems);
            Check(activity.Name, "outputs", activity.OutputMetadata, MaxOutputs, problems);
        }

        return problems;
    }

    /// <summary>Whether a key is valid, and so usable as a name in PROV and in <c>--where KEY=VALUE</c>.</summary>
    internal static bool IsKey(string key) =>
        key.Length is > 0 and <= MaxKeyLength && char.IsAsciiLetter(key[0])
        && key.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');

    private static void Check(
        string? activity, string what, IReadOnlyList<FileMetadata> files, int max, ProblemList problems)
    {
        if (files.Count > max)
        {
            problems.Add(activity, $"{files.Count} {what} have metadata; {max} are allowed", "annotate their folder");
        }

        foreach (FileMetadata file in files)
        {
            string name = Printable.Of(ExportRedactor.WithoutLogin(file.Path), 60);
            Check(activity, $"the metadata of '{name}'", file.Values, problems);
        }
    }

    private static void Check(
        string? activity, string what, IReadOnlyDictionary<string, string> values, ProblemList problems)
    {
        if (values.Count > MaxKeys)
        {
            problems.Add(activity, $"{what} has {values.Count} keys; {MaxKeys} are allowed", "put the rest in a file");
        }

        foreach ((string key, string value) in values)
        {
            if (!IsKey(key))
            {
                problems.Add(
                    activity,
                    $"{what} has the invalid key '{Printable.Of(key, MaxKeyLength)}'",
                    $"use a letter and then up to {MaxKeyLength - 1} letters, digits, '-' and '_'");
            }
            else if (value.Length > MaxValueLength || value.Any(char.IsControl))
            {
                problems.Add(
                    activity,
                    $"{what} has an invalid value for '{key}'",
                    $"use at most {MaxValueLength} characters, without line breaks and other control characters");
            }
        }
    }
}
