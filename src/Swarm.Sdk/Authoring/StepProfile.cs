using System.Collections.ObjectModel;

namespace Swarm.Sdk.Authoring;

/// <summary>One entry of a profile. What it leaves null stays as the author wrote it.</summary>
/// <param name="Pattern">The name of a step or an activity, with <c>*</c> and <c>?</c> as wildcards.</param>
internal sealed record StepProfile(string Pattern)
{
    /// <summary>The profile that it is in.</summary>
    public string File { get; set; } = "";

    public double? Cores { get; set; }

    public string? Memory { get; set; }

    public int? Gpus { get; set; }

    public TimeSpan? Time { get; set; }

    public AutomaticLimits? Automatic { get; set; }

    public TimeSpan? Lease { get; set; }

    public TimeSpan? Wait { get; set; }

    public int? Retries { get; set; }

    public string? On { get; set; }

    public string? By { get; set; }

    public IReadOnlyDictionary<string, string> Options { get; set; } = ReadOnlyDictionary<string, string>.Empty;

    public IReadOnlyDictionary<string, string> Env { get; set; } = ReadOnlyDictionary<string, string>.Empty;

    public string[]? Conda { get; set; }

    public string[]? Modules { get; set; }

    public string? Container { get; set; }
}
