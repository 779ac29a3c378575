using System.Text;
using System.Text.RegularExpressions;
using Swarm.Agent.Configuration;

namespace Swarm.Agent.Execution.Environments;

/// <summary>What a conda environment is built from: packages or the text of a file, and channels.</summary>
/// <param name="Packages">The packages; empty for a file.</param>
/// <param name="FileName">The name by which the tool knows the file's format; empty for packages.</param>
/// <param name="Text">The file's content.</param>
/// <param name="Channels">The channels; empty if the file names its own.</param>
internal sealed partial record CondaRequest(
    IReadOnlyList<string> Packages, string FileName, string Text, IReadOnlyList<string> Channels)
{
    private const string EnvironmentFile = "environment.yml";
    private const string LockFile = "conda-lock.yml";
    private const string ListFile = "packages.txt";

    /// <summary>The versions that any of these packages must have, as in <see cref="CondaPrefix.Packages"/>.</summary>
    internal IReadOnlyList<string> Pins { get; init; } = [];

    /// <summary>The name of its folder. It is short because the path is written into programs.</summary>
    internal string Key => Digest.Of(Encoding.UTF8.GetBytes(
        string.Join('\0', [FileName, Text, .. Channels, "", .. Packages, .. Pins]))).ToString()[..32];

    /// <summary>A request for packages. The channel of one, as in <c>bioconda::bwa</c>, serves all.</summary>
    internal static CondaRequest Of(string[] packages, CondaOptions options) => new(
        [.. packages.Distinct().Order(StringComparer.Ordinal)],
        "",
        "",
        [
            .. ChannelsOf(options).Union(
                packages.Select(one => one.Split("::")).Where(parts => parts.Length > 1).Select(parts => parts[0])),
        ]);

    /// <summary>A request for an environment file, a file of conda-lock, or a list of packages or URLs.</summary>
    internal static CondaRequest OfFile(string text, CondaOptions options)
    {
        HashSet<string> keys = [.. TopKey().Matches(text).Select(match => match.Groups[1].Value)];
        string name = keys.Contains("dependencies") ? EnvironmentFile : keys.Contains("package") ? LockFile : ListFile;
        bool hasChannels = keys.Contains("channels") || name == LockFile;
        return new CondaRequest([], name, text, hasChannels ? [] : ChannelsOf(options));
    }

    /// <summary>The arguments that build it, in a folder that has the file.</summary>
    /// <exception cref="SwarmException">The tool cannot read the file.</exception>
    internal string[] ArgumentsFor(bool isConda, string prefix)
    {
        if (isConda && FileName == LockFile)
        {
            throw new SwarmException(
                ErrorCode.PluginRefused,
                "conda and mamba 1 cannot read a file of conda-lock; install micromamba, or use "
                + "'conda list --explicit'");
        }

        // 'conda env create' has no flags for channels, and takes them from CONDA_CHANNELS. With --quiet,
        // micromamba does not say why it failed.
        return isConda && FileName == EnvironmentFile ? ["env", "create", "--quiet", "-p", prefix, "-f", FileName] :
        [
            "create", "--yes", "-p", prefix,
            .. Channels.Count > 0 ? ["--override-channels"] : Array.Empty<string>(),
            .. Channels.SelectMany(channel => new[] { "-c", channel }),
            .. FileName.Length > 0 ? ["--file", FileName] : Packages,
        ];
    }

    private static IReadOnlyList<string> ChannelsOf(CondaOptions options) =>
        options.Channels.Count > 0 ? options.Channels : ["conda-forge"];

    [GeneratedRegex(@"^(dependencies|channels|package)\s*:", RegexOptions.Multiline)]
    private static partial Regex TopKey();
}
