using System.Text.Json.Serialization;
using Swarm.Agent.Configuration;

namespace Swarm.Agent.Workers.Pool;

/// <summary>What the holders of one token may be. Each allocation has its own, which is also its record.</summary>
/// <param name="Key">The digest of the token's key.</param>
/// <param name="Owner">The only owner whose work they get; empty for the group's setting.</param>
/// <param name="Expires">When it stops admitting workers; null for an allocation, with which it ends.</param>
internal sealed record WorkerGrant(string Key, string Group, string Owner, DateTimeOffset? Expires)
{
    /// <summary>Whether its allocation stays when it is idle.</summary>
    public bool IsPermanent { get; init; }

    /// <summary>Its allocation's id at the batch system, or the start command's last line.</summary>
    public string Job { get; set; } = "";

    /// <summary>When its allocation's first worker connected.</summary>
    public DateTimeOffset? Began { get; init; }

    /// <summary>The digest of its group's settings when its allocation was asked for; null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Terms { get; init; }

    internal string Id => IdOf(Key);

    internal bool IsAllocation => Expires is null;

    /// <summary>Whether its allocation has other settings than its group has now.</summary>
    internal bool IsOutdatedBy(WorkerGroupOptions group) => group.IsRemoved || (Terms ?? group.Terms) != group.Terms;

    /// <summary>Whether its workers are trusted as those of another token, such as the one that it replaces.</summary>
    internal bool SpeaksFor(WorkerGrant? other) => other is not null && (other.Key == Key
        || (!IsAllocation && !other.IsAllocation && (other.Group, other.Owner) == (Group, Owner)));

    internal static string IdOf(string key) => $"w{key[..12]}";
}
