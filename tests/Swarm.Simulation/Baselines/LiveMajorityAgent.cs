using Swarm.Core.Policies;

namespace Swarm.Simulation.Baselines;

/// <summary>
/// An agent that follows the published SWARM and SWARM+ protocol: the agent that considers itself best proposes itself,
/// and a majority of each agent's own live view decides. There are no epochs, signatures or binding votes.
/// </summary>
/// <param name="machine">Its machine.</param>
/// <param name="group">Its consensus group.</param>
/// <param name="world">The simulated network.</param>
internal abstract class LiveMajorityAgent(int machine, LiveGroup group, LiveMajorityWorld world)
{
    private readonly Dictionary<int, Proposal> _best = [];
    private readonly Dictionary<int, long> _proposedAt = [];
    private readonly Dictionary<Proposal, HashSet<int>> _prepares = [];
    private readonly Dictionary<Proposal, HashSet<int>> _commits = [];
    private readonly HashSet<Proposal> _committed = [];
    private readonly HashSet<int> _decided = [];
    private readonly bool[] _alive = [.. Enumerable.Repeat(true, world.Agents)];
    private bool _isDelaying;

    internal int Machine => machine;

    /// <summary>The load that it announced at its last poll.</summary>
    internal int AnnouncedLoad { get; private set; }

    protected LiveGroup Group => group;

    protected LiveMajorityWorld World => world;

    /// <summary>How many jobs run here or wait to.</summary>
    protected abstract int Load { get; }

    // A majority of its own live view, including itself.
    private int Majority => (group.Members.Count(IsAlive) / 2) + 1;

    private IEnumerable<LiveMajorityAgent> Others => group.Members.Where(member => member != this);

    /// <summary>Whether it knows the decision for a job.</summary>
    internal bool HasDecided(int job) => _decided.Contains(job);

    /// <summary>Probes the others. One that does not reply in time counts as dead until it does.</summary>
    internal void Probe()
    {
        foreach (int other in Others.Select(member => member.Machine))
        {
            bool hasReplied = false;
            world.Send(machine, other, () => world.Send(other, machine, () => _alive[other] = hasReplied = true));
            world.After(LiveMajorityWorld.ProbeMicros, () => _alive[other] &= hasReplied);
        }
    }

    /// <summary>Polls the pool and proposes itself for the jobs that it expects to win.</summary>
    internal virtual void Poll()
    {
        AnnouncedLoad = Load;
        if (world.IsPbft)
        {
            ProposeNext();
            return;
        }

        Candidate[] living =
            [.. group.Members.Where(CanTake).Select(member => world.CandidateOf(member.Machine, member.AnnouncedLoad))];
        foreach (int job in group.Pool.Where(IsOpen))
        {
            _best.Remove(job);
            if (CanTake(this) && world.IsBest(machine, job, living))
            {
                Propose(job);
            }
        }
    }

    /// <summary>Whether it considers a member alive.</summary>
    protected bool IsAlive(LiveMajorityAgent member) => _alive[member.Machine];

    /// <summary>Whether it considers a member able to take a job.</summary>
    protected virtual bool CanTake(LiveMajorityAgent member) => IsAlive(member);

    /// <summary>Called when it wins a job.</summary>
    protected abstract void Take(int job);

    // With pbft, every agent proposes itself for one job at a time, after a random delay that avoids collisions.
    private void ProposeNext()
    {
        if (!_isDelaying && group.Pool.Any(IsOpen))
        {
            _isDelaying = true;
            int job = group.Pool.First(IsOpen);
            world.After(world.ProposalDelayMicros(), () =>
            {
                _isDelaying = false;
                if (IsOpen(job))
                {
                    _best.Remove(job);
                    Propose(job);
                }

                ProposeNext();
            });
        }
    }

    private void Propose(int job)
    {
        Proposal proposal = new(job, machine, Load);
        Broadcast(agent => agent.OnProposed(proposal));
        OnProposed(proposal);
    }

    // The job has no proposal, or its proposal has timed out.
    private bool IsOpen(int job) => !_decided.Contains(job)
        && (!_best.ContainsKey(job) || world.Now - _proposedAt[job] > LiveMajorityWorld.StuckMicros);

    private void OnProposed(Proposal proposal)
    {
        Proposal? known = _best.GetValueOrDefault(proposal.Job);
        if (_decided.Contains(proposal.Job) || (known is not null && known != proposal && !IsBetter(proposal, known)))
        {
            return;
        }

        _best[proposal.Job] = proposal;
        _proposedAt[proposal.Job] = world.Now;
        OnPrepared(proposal, proposal.Leader);
        OnPrepared(proposal, machine);
        Broadcast(agent => agent.OnPrepared(proposal, machine));
    }

    private bool IsBetter(Proposal one, Proposal known) => world.IsBest(
        one.Leader,
        one.Job,
        [world.CandidateOf(known.Leader, known.Load), world.CandidateOf(one.Leader, one.Load)]);

    private void OnPrepared(Proposal proposal, int voter)
    {
        if (Count(_prepares, proposal, voter) >= Majority
            && _best.GetValueOrDefault(proposal.Job) == proposal && _committed.Add(proposal))
        {
            OnCommitted(proposal, machine);
            Broadcast(agent => agent.OnCommitted(proposal, machine));
        }
    }

    private void OnCommitted(Proposal proposal, int voter)
    {
        if (Count(_commits, proposal, voter) >= Majority && _decided.Add(proposal.Job) && proposal.Leader == machine)
        {
            Take(proposal.Job);
        }
    }

    private void Broadcast(Action<LiveMajorityAgent> deliver)
    {
        foreach (LiveMajorityAgent receiver in Others)
        {
            world.Send(machine, receiver.Machine, () => deliver(receiver));
        }
    }

    private static int Count(Dictionary<Proposal, HashSet<int>> votes, Proposal proposal, int voter)
    {
        if (!votes.TryGetValue(proposal, out HashSet<int>? voters))
        {
            votes[proposal] = voters = [];
        }

        voters.Add(voter);
        return voters.Count;
    }

    private sealed record Proposal(int Job, int Leader, int Load);
}
