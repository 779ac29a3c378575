using System.Collections.ObjectModel;

namespace Swarm.Sdk.Authoring;

/// <summary>The options <c>--params</c>, <c>--profile</c>, <c>--until</c> and <c>--rerun</c>.</summary>
internal sealed record PipelineOptions
{
    /// <summary>The values of the file of parameters; a list has several.</summary>
    public IReadOnlyDictionary<string, string[]> Values { get; set; } = ReadOnlyDictionary<string, string[]>.Empty;

    /// <summary>The names from <c>--shared-params</c>, which need not be parameters.</summary>
    public IReadOnlyList<string> SharedKeys { get; set; } = [];

    /// <summary>Why values cannot be used or are null, by <see cref="ParameterDraft.KeyOf"/> of their names.</summary>
    public IReadOnlyDictionary<string, CampaignProblem> Unusable { get; set; } =
        ReadOnlyDictionary<string, CampaignProblem>.Empty;

    /// <summary>The entries of the profile, in order.</summary>
    public IReadOnlyList<StepProfile> Profile { get; set; } = [];

    /// <summary>The steps after which the campaign stops.</summary>
    public IReadOnlyList<string> Until { get; set; } = [];

    /// <summary>The steps that run again.</summary>
    public IReadOnlyList<string> Rerun { get; set; } = [];

    /// <summary>What is wrong with the options and their files.</summary>
    public IReadOnlyList<CampaignProblem> Problems { get; set; } = [];
}
