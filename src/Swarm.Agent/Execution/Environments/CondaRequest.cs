using System.Text;
using System.Text.RegularExpressions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Programs;

namespace Swarm.Agent.Execution.Environments;

/// <summary>What a conda environment is built from: packages or the text of a file, and channels.</summary>
/// <param name="Packages">The packages; empty for a file.</param>
/// <param name="FileName">The name by which the tool knows the file's format; empty for packages.</param>
/// <param name="Text">The file's content.</param>
/// <param name="Channels">The channels; empty if the file names its own.</param>
internal sealed partial record CondaRequest(
    IReadOnlyList<string> Packages, string FileName, string Text, IReadOnlyList<string> Channels)
{
    /// <summary>Tells the tools which driver to choose packages for, in place of their host's.</summary>
    internal const string CudaVariable = "CONDA_OVERRIDE_CUDA";

    // Newer drivers run the builds for this version too.
    private const string AssumedCuda = "12";
    private const string EnvironmentFile = "environment.yml";
    private const string LockFile = "conda-lock.yml";
    private const string ListFile = "packages.txt";

    /// <summary>The versions that any of these packages must have, as in <see cref="CondaPrefix.Packages"/>.</summary>
    internal IReadOnlyList<string> Pins { get; init; } = [];

    /// <summary>The value of <see cref="CudaVariable"/>; null to leave that to the tool.</summary>
    internal string? Cuda { get; init; }

    /// <summary>Whether nobody has named that version.</summary>
    internal bool IsCudaAssumed { get; init; }

    /// <summary>The name of its folder. It is short because the path is written into programs.</summary>
    internal string Key => Digest.Of(Encoding.UTF8.GetBytes(
        string.Join('\0', [FileName, Text, .. Channels, "", .. Packages, .. Pins])
        + (Cuda is null ? "" : $"\0__cuda={Cuda}"))).ToString()[..32];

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

    /// <summary>The request for an activity. A login node has no driver, so its tools choose builds for CPUs.</summary>
    internal CondaRequest For(ActivitySpec spec, CondaOptions options)
    {
        bool hasGpus = spec.Resources.Gpus > 0;
        string? named = spec.Environment.GetValueOrDefault(CudaVariable)
            ?? (hasGpus ? options.Cuda ?? Environment.GetEnvironmentVariable(CudaVariable) : null);
        bool isAssumed = named is null && hasGpus && !File.Exists(GpuDevices.Nvidia) && !File.Exists(GpuDevices.Amd);
        bool isLocked = FileName == LockFile || Text.Contains("@EXPLICIT", StringComparison.Ordinal);
        return isLocked ? this : this with { Cuda = isAssumed ? AssumedCuda : named, IsCudaAssumed = isAssumed };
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
