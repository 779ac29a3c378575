namespace Swarm.Model;

/// <summary>What a <see cref="Wait"/> is for. More kinds may come.</summary>
public enum WaitKind
{
    /// <summary>A kind that this version does not know.</summary>
    Unknown = 0,

    /// <summary>An absent agent that has one of the inputs. The subject is its name.</summary>
    Agent = 1,

    /// <summary>A server that is down or busy. The subject is its scheme and host.</summary>
    Server = 2,

    /// <summary>Disk space.</summary>
    Disk = 3,

    /// <summary>A batch system that does not answer, or accepts no jobs. The subject is its name.</summary>
    BatchSystem = 4,

    /// <summary>The absent agent that made an input, which is otherwise computed again.</summary>
    Holder = 5,

    /// <summary>The unreachable agent, site or worker at which the attempt may still be running.</summary>
    Lease = 6,

    /// <summary>The attempt's batch job, which is suspended.</summary>
    Suspension = 7,

    /// <summary>An agent that meets the activity's requirements; none is known.</summary>
    CapableAgent = 8,

    /// <summary>An agent that meets them, but is away. The subject is its name.</summary>
    AbsentAgent = 9,

    /// <summary>An agent that meets them, but was evicted. The subject is its name.</summary>
    EvictedAgent = 10,

    /// <summary>A member that could run the activity, but does not respond. The subject is its name.</summary>
    SilentAgent = 11,

    /// <summary>A member that could run the activity, but is draining. The subject is its name.</summary>
    DrainingAgent = 12,

    /// <summary>Enough reachable agents to agree on an assignment.</summary>
    Quorum = 13,

    /// <summary>The end of the delay before a retry.</summary>
    Retry = 14,

    /// <summary>A place within a concurrency limit. The subject is the limit's name.</summary>
    Limit = 15,

    /// <summary>The activities that are ahead in the queue.</summary>
    Queue = 16,

    /// <summary>A free core at one of the agents that can run the activity.</summary>
    Cores = 17,

    /// <summary>A worker with room. The subject is its agent.</summary>
    Worker = 19,

    /// <summary>A worker group that gets no nodes until somebody corrects it. The subject is its agent.</summary>
    WorkerGroup = 20,

    /// <summary>A worker group whose job is suspended. The subject is its agent.</summary>
    SuspendedWorkers = 21,

    /// <summary>Free cores at a linked site. The subject of this and the following kinds is the site's name.</summary>
    Site = 22,

    /// <summary>The quota that a linked site grants.</summary>
    SiteQuota = 23,

    /// <summary>A linked site that is unreachable.</summary>
    UnreachableSite = 24,

    /// <summary>A site that is not linked.</summary>
    UnlinkedSite = 25,

    /// <summary>A linked site that would not take the activity.</summary>
    RefusingSite = 26,

    /// <summary>The log's permission to start an activity that starts at most once.</summary>
    Start = 27,

    /// <summary>The end of the activity's own pause.</summary>
    Time = 28,

    /// <summary>The program of an open campaign, which has to be run again. The subject is the campaign's id.</summary>
    Program = 29,

    /// <summary>Room in a batch system, where a worker group keeps idle nodes. The subject is the group.</summary>
    IdleWorkers = 30,

    /// <summary>An instrument that another activity or campaign has. The subject is its name.</summary>
    Instrument = 31,
}
