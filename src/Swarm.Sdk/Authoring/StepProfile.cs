using System.Collections.ObjectModel;

namespace Swarm.Sdk.Authoring;

/// <summary>One entry of a profile. What it leaves null stays as the author wrote it.</summary>
/// <param name="Pattern">The name of a step or an activity, with <c>*</c> and <c>?</c> as wildcards.</param>
internal sealed record StepProfile(string Pattern)
{
    /// <summary>The profile that it is in.</summary>
    public string File { get; init; } = "";

    public double? Cores { get; init; }

    public string? Memory { get; init; }

    public int? Gpus { get; init; }

    public TimeSpan? Time { get; init; }

    public TimeSpan? Lease { get; init; }

    public TimeSpan? Wait { get; init; }

    public int? Retries { get; init; }

    public string? On { get; init; }

    public string? By { get; init; }

    public IReadOnlyDictionary<string, string> Options { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    public IReadOnlyDictionary<string, string> Env { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    public string[]? Conda { get; init; }

    public string[]? Modules { get; init; }

    public string? Container { get; init; }
}
