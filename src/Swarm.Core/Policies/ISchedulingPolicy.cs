namespace Swarm.Core.Policies;

/// <summary>
/// A scheduling policy: it orders the ready work and chooses an agent for each activity. One <see cref="Assigner"/>
/// applies the choices, in the daemon and in the simulator.
/// </summary>
internal interface ISchedulingPolicy
{
    /// <summary>
    /// Whether work is assigned as soon as it is ready and queues at its agent. Otherwise it is held until the agent
    /// has capacity.
    /// </summary>
    bool BindsEarly { get; }

    /// <summary>
    /// Whether an owner's campaigns get equal shares; otherwise <see cref="Urgency"/> orders them too.
    /// </summary>
    bool SharesFairly => false;

    /// <summary>
    /// The step in which owners' shares are compared. Among owners on one step, urgency decides. With 0, the smaller
    /// share always goes first.
    /// </summary>
    double ShareStep => 0;

    /// <summary>
    /// An activity's urgency; higher goes first. It is computed once, when the activity becomes ready.
    /// </summary>
    long Urgency(ReadyWork work);

    /// <summary>Chooses a candidate and returns its index.</summary>
    /// <param name="work">The activity.</param>
    /// <param name="candidates">Not empty. Only random and round-robin policies depend on the order.</param>
    int Choose(ReadyWork work, IReadOnlyList<Candidate> candidates);
}
