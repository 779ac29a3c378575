namespace Swarm.Core.Scheduling.Policies;

/// <summary>
/// A rule by which work is given away. It says which of the ready comes first and which agent gets it; one
/// <see cref="Dealer"/> carries out what any of them says, in the daemon as in the simulator.
/// </summary>
internal interface ISchedulingPolicy
{
    /// <summary>
    /// Whether work is given away as soon as it is ready, to wait at its agent; else it is kept until its agent has
    /// room.
    /// </summary>
    bool BindsEarly { get; }

    /// <summary>
    /// Whether an owner's campaigns get equal shares; otherwise <see cref="Urgency"/> orders them too.
    /// </summary>
    bool SharesFairly => false;

    /// <summary>How much some work should come before other work; asked once, when it becomes ready.</summary>
    long Urgency(ReadyWork work);

    /// <summary>Chooses who gets some work: the place in the list.</summary>
    /// <param name="work">The work.</param>
    /// <param name="candidates">Not empty. Its order does not matter, unless chance or turns decide.</param>
    int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates);
}
