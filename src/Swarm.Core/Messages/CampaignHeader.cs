namespace Swarm.Core.Messages;

/// <summary>What a listing shows of a campaign. The catalog keeps it when the campaign is archived.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Name">Its name.</param>
/// <param name="Owner">The name of its owner.</param>
/// <param name="Body">The digest of the submitted bytes.</param>
/// <param name="Accepted">The sequence number of its submission.</param>
/// <param name="AcceptedMicros">When it was accepted, in broker time.</param>
public sealed record CampaignHeader(
    CampaignId Id, string Name, string Owner, Digest Body, ulong Accepted, long AcceptedMicros)
{
    public ActivityState State { get; init; }

    /// <summary>When it ended, in broker time; 0 while it is running.</summary>
    public long EndedMicros { get; init; }

    /// <summary>The number of its last change.</summary>
    public long LastChange { get; init; }

    public int Activities { get; init; }

    public int Completed { get; init; }

    public int Failed { get; init; }

    public int Canceled { get; init; }

    public int Skipped { get; init; }

    /// <summary>The number of open attempts.</summary>
    public int Running { get; init; }

    /// <summary>How many activities completed with an earlier result.</summary>
    public int Reused { get; init; }

    /// <summary>The campaign that it asked to resume; default if none.</summary>
    public CampaignId ResumeFrom { get; init; }

    /// <summary>What the log says of its program. The catalog does not keep it.</summary>
    public ProgramProgress Program { get; init; }

    public ArchiveLocation Location { get; init; }

    /// <summary>Whether it was deleted. Its id stays taken, so that its signed submission cannot be replayed.</summary>
    public bool IsDeleted { get; init; }

    /// <summary>The time of the last accepted request about it, by the requester's clock.</summary>
    internal long LastRequestMicros { get; init; }

    /// <summary>The size of its outputs at each agent that produced some. Only an archived campaign has it.</summary>
    public IReadOnlyList<(AgentId Agent, long Bytes)> Stored { get; init; } = [];
}
