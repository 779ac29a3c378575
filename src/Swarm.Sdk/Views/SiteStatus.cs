namespace Swarm.Sdk.Views;

/// <summary>A linked or invited site; <c>SiteEntry</c> in site.proto describes the fields.</summary>
internal sealed record SiteStatus(string Name, string State, SiteQuota Quota, IReadOnlyList<string> Addresses)
{
    internal bool Dials { get; init; }

    internal string Gateway { get; init; } = "";

    internal TimeSpan? HeardAgo { get; init; }

    internal TimeSpan RoundTrip { get; init; }

    internal IReadOnlyList<string> Agents { get; init; } = [];

    internal double OfferedCores { get; init; }

    internal double FreeCores { get; init; }

    internal int Delegated { get; init; }

    internal int Hosted { get; init; }

    internal string Note { get; init; } = "";
}
