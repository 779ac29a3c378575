using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Decisions;

/// <summary>
/// Limits the work that a proposer assigns to itself to 1.2 / n of its bucket's assignments, in a committee of n, plus
/// an overdraft. Each assignment adds to the credit of every committee member, and a self-assignment is paid from it.
/// </summary>
/// <remarks>
/// A member's credit falls only by its own batches and at the end of its own term. A correct proposer can therefore
/// compute an allowance that still holds when its batch is applied, and exceeding it proves a fault.
/// </remarks>
internal sealed partial class ProposerShares
{
    // An assignment earns Earned, and a self-assignment costs CostPerSeat for each seat.
    private const int Earned = 6;
    private const int CostPerSeat = 5;

    // With the proposer's cores, the number of self-assignments that need no credit.
    private const int Overdraft = 16;
    private const long ReportIntervalMicros = 60_000_000;
    private const long ReportLifetimeMicros = 86_400_000_000;

    private readonly SortedDictionary<(int Bucket, AgentId Agent), long> _credits = [];
    private readonly SortedDictionary<AgentId, ShareViolation> _reports = [];

    /// <summary>
    /// Whether the limit applies in a ballot. Fewer than four members tolerate no Byzantine one. After every member has
    /// had a ballot, progress takes precedence: only the proposer itself may be reachable for the work.
    /// </summary>
    internal static bool AppliesTo(Committee committee, int ballot) =>
        committee.Quorum.Faults > 0 && ballot < committee.Members.Count;

    /// <summary>The latest report of each agent that was reported within a day.</summary>
    internal IEnumerable<ShareViolation> ReportsAt(long brokerMicros) =>
        _reports.Values.Where(report => brokerMicros - report.BrokerMicros < ReportLifetimeMicros);

    /// <summary>How many activities a member may assign to itself.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="committee">Its committee.</param>
    /// <param name="proposer">The member.</param>
    /// <param name="keepsCredit">Whether its unused credit counts; false if its term may end first.</param>
    internal long Allowance(int bucket, Committee committee, Member proposer, bool keepsCredit)
    {
        long credit = _credits.GetValueOrDefault((bucket, proposer.Agent));
        long cost = CostPerSeat * committee.Members.Count;
        long overdraft = Overdraft + (proposer.Capabilities.Resources.MilliCores / 1000);
        return Math.Max(0, ((keepsCredit ? credit : Math.Min(0, credit)) + (overdraft * cost)) / cost);
    }

    /// <summary>Accounts for a decision.</summary>
    /// <param name="slot">Its slot.</param>
    /// <param name="committee">The slot's committee, in the order of its proposers.</param>
    /// <param name="proposer">The member that built the batch.</param>
    /// <param name="own">The attempts that it opened at that member, and that another member could have run.</param>
    /// <param name="others">The attempts that it opened at other members.</param>
    internal void Add(Slot slot, Committee committee, MemberKey proposer, int own, int others)
    {
        foreach (MemberKey member in committee.Members)
        {
            long credit = _credits.GetValueOrDefault((slot.Bucket, member.Agent)) + ((long)(own + others) * Earned)
                - (member == proposer ? (long)own * CostPerSeat * committee.Members.Count : 0);

            // Unused credit expires, so that a long correct history does not buy a whole campaign.
            bool expires = slot.EndsTerm && member == committee.Proposer(0);
            _credits[(slot.Bucket, member.Agent)] = expires ? Math.Min(0, credit) : credit;
        }
    }

    /// <summary>Records a violation.</summary>
    /// <returns>Whether it is reported, which it is not within a minute of the agent's last report.</returns>
    internal bool Report(ShareViolation violation)
    {
        if (_reports.TryGetValue(violation.Proposer.Agent, out ShareViolation? last)
            && violation.BrokerMicros - last.BrokerMicros < ReportIntervalMicros)
        {
            return false;
        }

        _reports[violation.Proposer.Agent] = violation;
        return true;
    }

    /// <summary>Starts a view. Only its members' debts remain, so that a restart renews no overdraft.</summary>
    internal void OnViewChanged(MemberView view, long brokerMicros)
    {
        foreach (((int bucket, AgentId agent), long credit) in _credits.ToArray())
        {
            if (credit >= 0 || bucket >= view.Buckets || view.Find(agent) is null)
            {
                _credits.Remove((bucket, agent));
            }
        }

        foreach (ShareViolation expired in _reports.Values.Except(ReportsAt(brokerMicros)).ToArray())
        {
            _reports.Remove(expired.Proposer.Agent);
        }
    }
}
