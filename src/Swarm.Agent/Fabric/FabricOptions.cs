namespace Swarm.Agent.Fabric;

/// <summary>Where an agent keeps data and how it moves it.</summary>
public sealed record FabricOptions
{
    /// <summary>
    /// The agent's root: <c>AGENT://path</c> lies below it, and so do campaigns' folders and kept content. It is to be
    /// a local disk with room for what activities make.
    /// </summary>
    public required string Root { get; init; }

    /// <summary>
    /// Whether <c>AGENT:///path</c> may name any file that the agent's user can read. Default no. It spares copying
    /// data below the root; every user of the swarm can then read those files.
    /// </summary>
    public bool AllowAbsolute { get; init; }

    /// <summary>
    /// Folders whose files <c>file:///path</c> may name. Default none but the root. Each one listed is open to every
    /// campaign.
    /// </summary>
    public IReadOnlyList<string> AllowedFileRoots { get; init; } = [];

    /// <summary>
    /// The most bytes of content that are kept; what was used least recently goes to make room. Default: what the disk
    /// holds, less an eighth of it or 1 GiB. What is in use stays, and so do the outputs of this agent in campaigns
    /// that have not ended: where nothing may go, attempts fail and are tried elsewhere. Less saves disk; more spares
    /// fetching and making things again.
    /// </summary>
    public long? ContentMaxBytes { get; init; }

    /// <summary>
    /// When kept content is hashed again before an activity reads it: <c>changed</c>, if its modification time
    /// has changed, or <c>always</c>. Default <c>changed</c>. <c>always</c> also finds bits that flipped on
    /// the disk by themselves, and costs each use a read of the whole file: seconds for some GiB.
    /// </summary>
    public VerifyContent Verify { get; init; } = VerifyContent.Changed;

    /// <summary>
    /// How many transfers come in at a time, and how many outputs go to places outside the swarm beside them. Default 4
    /// each. More fill long links better and leave each less bandwidth.
    /// </summary>
    public int TransferSlots { get; init; } = 4;

    /// <summary>
    /// How many of both go over one link at a time, that is from one agent, or from and to one host outside the
    /// swarm. Default: as many as there are. Fewer spare a weak host; its files then wait for each other.
    /// </summary>
    public int? LinkTransfers { get; init; }

    /// <summary>
    /// The most bytes a second that go over one link. Default: what it brings. N bytes then take N / this seconds at
    /// least; programs such as rsync get an equal part for each transfer that may run, and Globus heeds none. Less
    /// leaves room for others on a shared line, and activities wait longer for their data.
    /// </summary>
    public long? LinkBytesPerSecond { get; init; }

    /// <summary>
    /// How long a need waits for the swarm's offers. Default 30 s, above the time in which a silent agent is left out.
    /// Shorter fails sooner when no agent has the data; too short fails while an agent is only slow.
    /// </summary>
    public TimeSpan OfferTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a transfer may bring nothing before it counts as broken. Default 30 s. Shorter turns to another holder
    /// sooner; too short breaks transfers over poor links, which then go on where they ended.
    /// </summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(30);
}
