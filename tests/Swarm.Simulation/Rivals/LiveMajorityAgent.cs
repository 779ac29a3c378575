using Swarm.Core.Policies;

namespace Swarm.Simulation.Rivals;

/// <summary>
/// One agent that agrees as SWARM and SWARM+ are described to: whoever believes that it is the one to do something
/// proposes itself, and a majority of those whom each believes to be alive decides. There is no epoch, no signature and
/// no vote that binds.
/// </summary>
/// <param name="machine">Where it lives.</param>
/// <param name="group">With whom it agrees.</param>
/// <param name="world">The ways to the others.</param>
internal abstract class LiveMajorityAgent(int machine, LiveGroup group, LiveMajorityWorld world)
{
    private readonly Dictionary<int, Proposal> _best = [];
    private readonly Dictionary<int, long> _heardAt = [];
    private readonly Dictionary<Proposal, HashSet<int>> _prepares = [];
    private readonly Dictionary<Proposal, HashSet<int>> _commits = [];
    private readonly HashSet<Proposal> _committed = [];
    private readonly HashSet<int> _decided = [];
    private readonly bool[] _alive = [.. Enumerable.Repeat(true, world.Agents)];
    private bool _hesitates;

    /// <summary>Where it lives.</summary>
    internal int Machine => machine;

    /// <summary>The load that it told all when it last looked at the pool.</summary>
    internal int ToldLoad { get; private set; }

    /// <summary>With whom it agrees.</summary>
    protected LiveGroup Group => group;

    /// <summary>The ways to the others.</summary>
    protected LiveMajorityWorld World => world;

    /// <summary>How many jobs run here or wait to.</summary>
    protected abstract int Load { get; }

    // Of those whom it hears, itself among them: its own view, whatever others see.
    private int Majority => (group.Members.Count(Hears) / 2) + 1;

    private IEnumerable<LiveMajorityAgent> Others => group.Members.Where(member => member != this);

    /// <summary>Whether it knows of a decision who gets a job.</summary>
    internal bool HasDecided(int job) => _decided.Contains(job);

    /// <summary>Asks the others whether they are there; who does not answer in time is dead until it does.</summary>
    internal void Probe()
    {
        foreach (int other in Others.Select(member => member.Machine))
        {
            bool isHeard = false;
            world.Send(machine, other, () => world.Send(other, machine, () => _alive[other] = isHeard = true));
            world.After(LiveMajorityWorld.ProbeMicros, () => _alive[other] &= isHeard);
        }
    }

    /// <summary>Looks at the pool: proposes itself for what it would get, for all it knows.</summary>
    internal virtual void Look()
    {
        ToldLoad = Load;
        if (world.IsPbft)
        {
            ProposeNext();
            return;
        }

        Candidate[] living =
            [.. group.Members.Where(CanTake).Select(member => world.CandidateOf(member.Machine, member.ToldLoad))];
        foreach (int job in group.Pool.Where(IsOpen))
        {
            _best.Remove(job);
            if (CanTake(this) && world.IsBest(machine, job, living))
            {
                Propose(job);
            }
        }
    }

    /// <summary>Whether it holds a member for alive.</summary>
    protected bool Hears(LiveMajorityAgent member) => _alive[member.Machine];

    /// <summary>Whether a member can be given a job, for all it knows.</summary>
    protected virtual bool CanTake(LiveMajorityAgent member) => Hears(member);

    /// <summary>It has won a job.</summary>
    protected abstract void Take(int job);

    // By pbft all propose themselves, for one job after another, and wait before each lest all speak at once.
    private void ProposeNext()
    {
        if (!_hesitates && group.Pool.Any(IsOpen))
        {
            _hesitates = true;
            int job = group.Pool.First(IsOpen);
            world.After(world.HesitationMicros(), () =>
            {
                _hesitates = false;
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
        Tell(agent => agent.OnProposed(proposal));
        OnProposed(proposal);
    }

    // Nobody proposed it, or so long ago that it is stuck.
    private bool IsOpen(int job) => !_decided.Contains(job)
        && (!_best.ContainsKey(job) || world.Now - _heardAt[job] > LiveMajorityWorld.StuckMicros);

    private void OnProposed(Proposal proposal)
    {
        Proposal? known = _best.GetValueOrDefault(proposal.Job);
        if (_decided.Contains(proposal.Job) || (known is not null && known != proposal && !IsBetter(proposal, known)))
        {
            return;
        }

        _best[proposal.Job] = proposal;
        _heardAt[proposal.Job] = world.Now;
        OnPrepared(proposal, proposal.Leader);
        OnPrepared(proposal, machine);
        Tell(agent => agent.OnPrepared(proposal, machine));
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
            Tell(agent => agent.OnCommitted(proposal, machine));
        }
    }

    private void OnCommitted(Proposal proposal, int voter)
    {
        if (Count(_commits, proposal, voter) >= Majority && _decided.Add(proposal.Job) && proposal.Leader == machine)
        {
            Take(proposal.Job);
        }
    }

    private void Tell(Action<LiveMajorityAgent> word)
    {
        foreach (LiveMajorityAgent hearer in Others)
        {
            world.Send(machine, hearer.Machine, () => word(hearer));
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
