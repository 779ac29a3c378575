using Swarm.Core.Primitives;
using Swarm.Model.Scheduling;

namespace Swarm.Core.Messages;

/// <summary>
/// An action that the core asks its host to perform. Effects are executed in the order in which they were emitted.
/// </summary>
public abstract record Effect
{
    private Effect()
    {
    }

    /// <summary>Send a message to a peer. Delivery is not guaranteed.</summary>
    public sealed record Send(AgentId To, PeerMessage Message) : Effect;

    /// <summary>Sign a message, which returns as <see cref="AgentInput.Signed"/>. Nothing is sent until then.</summary>
    /// <param name="Draft">The unsigned message.</param>
    /// <param name="Statement">The digest to sign.</param>
    public sealed record Sign(PeerMessage Draft, Digest Statement) : Effect;

    /// <summary>
    /// Append an entry to the log. The response is <see cref="AgentInput.AppendCompleted"/>, and the entry takes effect
    /// when it is read.
    /// </summary>
    /// <param name="Number">Correlates the response.</param>
    /// <param name="Event">The entry.</param>
    public sealed record Append(long Number, LogEntry Event) : Effect;

    /// <summary>Run an activity. The response is <see cref="AgentInput.RunEnded"/>.</summary>
    public sealed record Run(RunOrder Order) : Effect;

    /// <summary>Stop a run whose attempt is no longer assigned to this agent. There is no response.</summary>
    public sealed record Cancel(ActivityId Activity, Attempt Attempt, string Reason) : Effect
    {
        /// <summary>
        /// Whether external jobs that the run started, such as batch jobs, keep running until the log shows who runs
        /// the activity next, as after a restart.
        /// </summary>
        public bool LeavesJobs { get; init; }
    }

    /// <summary>
    /// Interrupt a run that has a checkpoint policy. It saves its checkpoint and ends with
    /// <see cref="AgentInput.RunEnded"/> as released, unless its program has finished already.
    /// </summary>
    /// <param name="Activity">The activity.</param>
    /// <param name="Attempt">The attempt.</param>
    public sealed record Preempt(ActivityId Activity, Attempt Attempt) : Effect;

    /// <summary>An attempt waits here for resources: begin to fetch its inputs. Nothing is reported back.</summary>
    public sealed record Prefetch(RunOrder Order) : Effect;

    /// <summary>A run's result was accepted: make its outputs visible at their destinations.</summary>
    public sealed record Publish(ActivityId Activity, Attempt Attempt) : Effect;

    /// <summary>A run's result was rejected or is obsolete: delete its outputs.</summary>
    public sealed record Discard(ActivityId Activity, Attempt Attempt) : Effect;

    /// <summary>
    /// Check whether this agent holds the content that a peer requested. The response is
    /// <see cref="AgentInput.DataLookupCompleted"/>.
    /// </summary>
    public sealed record LookUpData(MemberKey Peer, DataRequest Need) : Effect;

    /// <summary>Fetch content from the first holder that serves it.</summary>
    /// <param name="Number">The request number.</param>
    /// <param name="Offers">The offers, best first; empty if no holder was found.</param>
    public sealed record Fetch(long Number, IReadOnlyList<DataOffer> Offers) : Effect
    {
        /// <summary>Whether every agent that the reference names replied that the path does not exist.</summary>
        public bool IsDenied { get; init; }
    }

    /// <summary>
    /// Build or evaluate rings off the core's thread. The response is <see cref="AgentInput.RingsComputed"/>.
    /// </summary>
    public sealed record ComputeRings(RingTask Task) : Effect;

    /// <summary>
    /// Store a snapshot and the campaigns that left memory with it, and sign it if this agent is a signer.
    /// </summary>
    /// <param name="Image">The state.</param>
    /// <param name="Signers">The agents of which a quorum must sign it.</param>
    public sealed record SaveSnapshot(StateImage Image, IReadOnlyList<AgentId> Signers) : Effect
    {
        /// <summary>The campaigns to add to the archive, in order of their locations.</summary>
        public IReadOnlyList<CampaignImage> Archived { get; init; } = [];

        /// <summary>The campaigns that left memory and are in the archive already.</summary>
        public IReadOnlyList<CampaignId> Unchanged { get; init; } = [];

        /// <summary>Whether the packs of <see cref="Released"/> are written again without those campaigns.</summary>
        public bool RewritesPacks { get; init; }

        /// <summary>The locations that were given up since the last snapshot.</summary>
        public IReadOnlyList<ArchiveLocation> Released { get; init; } = [];
    }

    /// <summary>
    /// Ask the custom policy, off the core's thread. The host responds with <see cref="AgentInput.PolicyAnswered"/>,
    /// also if the policy fails. The core asks one question at a time.
    /// </summary>
    /// <param name="Jobs">The jobs to rank, or the one job to place.</param>
    /// <param name="Offers">The offers to choose from; empty to ask for priorities.</param>
    public sealed record AskPolicy(IReadOnlyList<Job> Jobs, IReadOnlyList<Offer> Offers) : Effect;

    /// <summary>Report an event to logs, metrics and watchers.</summary>
    public sealed record Observe(AgentEvent Event) : Effect;

    /// <summary>
    /// End the process, because another process of this agent has taken over or it was removed from the view.
    /// </summary>
    public sealed record Stop(string Reason) : Effect
    {
        /// <summary>Whether the agent cannot run until an operator acts; it then exits with an error.</summary>
        public bool IsError { get; init; }
    }
}
