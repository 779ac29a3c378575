using Swarm.Core.Local.Overlay;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Membership;

/// <summary>
/// Aggregates the observers' suspicion reports in a large swarm. A member counts as failed when most of its live
/// observers report it. Reports expire unless repeated, so a lost message does no lasting harm.
/// </summary>
/// <remarks>
/// Multi-observer cut detection after Rapid (Suresh et al., USENIX ATC 2018), section 4.2, with a lower high watermark
/// of seven in ten. Three Byzantine or failed observers can then neither keep a failed member in nor force a live one
/// out.
/// </remarks>
internal sealed class SuspicionTracker(CoreSettings settings)
{
    private const int LowWatermark = 3;

    private readonly SortedDictionary<AgentId, Reports> _reports = [];
    private ObserverRings _rings = new(MemberView.None);
    private AgentId _self;
    private Instant _lastSentAt = new(long.MinValue / 2);
    private AgentId[] _lastReported = [];
    private bool _isSelfReported;
    private Instant _onRingsUntil;

    // Caches the last result, because many members are queried at the same instant and the fixpoint is expensive.
    private HashSet<AgentId>? _suspects;
    private Instant _suspectsAt;

    /// <summary>Whether every member relies on its own observations.</summary>
    internal bool IsMesh => _rings.IsMesh;

    /// <summary>Whether the swarm is large and has no current suspicion report.</summary>
    internal bool IsQuiet(Instant now) => !IsMesh && !_reports.Keys.Any(subject => ReportsOf(subject, now) > 0);

    /// <summary>The members that this agent observes.</summary>
    internal IReadOnlySet<AgentId> Subjects { get; private set; } = new SortedSet<AgentId>();

    /// <summary>The members that observe this agent.</summary>
    internal IReadOnlySet<AgentId> Observers { get; private set; } = new SortedSet<AgentId>();

    /// <summary>Starts a new view.</summary>
    internal void Reset(MemberView view, MemberKey self)
    {
        _rings = new ObserverRings(view);
        _self = self.Agent;
        _reports.Clear();
        _suspects = null;
        _lastReported = [];
        _isSelfReported = false;

        // A restarted agent observes on behalf of its old process, which the view still lists: after a power failure
        // there may be no other observer. It sends heartbeats to all members until it is in a view itself.
        Subjects = !_rings.IsMesh && view.Find(self.Agent) is not null
            ? _rings.SubjectsOf(self.Agent) : new SortedSet<AgentId>();
        Observers = !_rings.IsMesh && view.Has(self)
            ? _rings.ObserversOf(self.Agent) : new SortedSet<AgentId>();
    }

    /// <summary>Handles an observer's list of silent subjects, which replaces its previous list.</summary>
    internal void OnReport(AgentId observer, IReadOnlyList<AgentId> silent, Instant now)
    {
        _suspects = null;
        foreach ((AgentId subject, Reports reports) in _reports.Where(pair => !silent.Contains(pair.Key)).ToArray())
        {
            if (reports.By.Remove(observer) && reports.By.Count == 0)
            {
                _reports.Remove(subject);
            }
        }

        foreach (AgentId subject in silent.Where(subject => _rings.ObserversOf(subject).Contains(observer)))
        {
            _isSelfReported |= subject == _self;
            if (ReportsOf(subject, now) == 0)
            {
                _reports[subject] = new Reports(now);
            }

            _reports[subject].By[observer] = now;
        }
    }

    /// <summary>
    /// Broadcasts this agent's silent subjects when they change, and periodically. An agent that was itself reported
    /// also broadcasts, to show that it is alive. New suspicions go over the rings at first. Everything else goes
    /// directly, so that no forwarder can withhold it.
    /// </summary>
    internal void SendReport(
        MemberView view, MemberKey self, Func<AgentId, bool> isSilent, Instant now, Outbox outbox,
        MembershipGossip? gossip = null)
    {
        AgentId[] silent = [.. Subjects.Where(isSilent)];
        bool isSame = silent.SequenceEqual(_lastReported);
        bool isRepeatDue = silent.Length > 0 && now.Since(_lastSentAt) >= settings.RepeatMicros && now >= _onRingsUntil;
        if (isSame && !_isSelfReported && !isRepeatDue)
        {
            return;
        }

        if (gossip is not { IsEnabled: true } || _isSelfReported || _lastReported.Except(silent).Any())
        {
            _onRingsUntil = now;
        }
        else if (_lastReported.Length == 0)
        {
            _onRingsUntil = now.Plus(MembershipGossip.FallbackMicros);
        }

        _isSelfReported = false;
        _lastReported = silent;
        _lastSentAt = now;
        OnReport(self.Agent, silent, now);
        if (now < _onRingsUntil)
        {
            gossip!.Spread(silent, outbox);
            return;
        }

        PeerMessage.Suspected suspected = new(view.Epoch, silent) { Replaces = gossip?.LastNumber ?? 0 };
        foreach (Member member in view.Members.Where(member => member.Agent != self.Agent))
        {
            outbox.Send(member.Agent, suspected);
        }
    }

    /// <summary>The members that at least one observer reports, sorted by name.</summary>
    internal IEnumerable<AgentId> Reported(Instant now) => _reports.Keys.Where(subject => ReportsOf(subject, now) > 0);

    /// <summary>Whether most of a member's live observers report it.</summary>
    internal bool IsLost(AgentId subject, Instant now) =>
        ReportsOf(subject, now) > 0 && IsLost(subject, SuspectsAt(now), now);

    /// <summary>Whether several observers report a member, even if they are not a majority.</summary>
    internal bool IsSuspect(AgentId subject, Instant now) => SuspectsAt(now).Contains(subject);

    /// <summary>Since when at least one observer has reported a member; null if none does.</summary>
    internal Instant? ReportedSince(AgentId subject, Instant now) =>
        ReportsOf(subject, now) > 0 ? _reports[subject].Since : null;

    /// <summary>The members that are reported by too few observers to count as failed.</summary>
    internal IEnumerable<(AgentId Subject, Instant Since, bool IsSuspect)> Unconfirmed(Instant now)
    {
        HashSet<AgentId> suspects = SuspectsAt(now);
        return _reports
            .Where(pair => ReportsOf(pair.Key, now) > 0 && !IsLost(pair.Key, suspects, now))
            .Select(pair => (pair.Key, pair.Value.Since, suspects.Contains(pair.Key)));
    }

    // A suspect is a member that several observers report or, if its observers are suspects themselves, that most of
    // the remaining ones report. When a whole site fails, many of its members have few observers left.
    private HashSet<AgentId> SuspectsAt(Instant now)
    {
        if (_suspects is null || _suspectsAt != now)
        {
            (_suspects, _suspectsAt) = (FindSuspects(now), now);
        }

        return _suspects;
    }

    private HashSet<AgentId> FindSuspects(Instant now)
    {
        HashSet<AgentId> suspects = [.. _reports.Keys.Where(subject => ReportsOf(subject, now) >= LowWatermark)];
        for (int before = -1; before != suspects.Count;)
        {
            before = suspects.Count;
            suspects.UnionWith(_reports.Keys.Where(subject =>
                ReportsOf(subject, now) > 0 && IsLost(subject, suspects, now)).ToArray());
        }

        return suspects;
    }

    private bool IsLost(AgentId subject, HashSet<AgentId> suspects, Instant now)
    {
        int alive = _rings.ObserversOf(subject).Count(observer => !suspects.Contains(observer));
        return ReportsOf(subject, now) >= Math.Max(1, HighWatermark(alive));
    }

    private int ReportsOf(AgentId subject, Instant now) =>
        _reports.TryGetValue(subject, out Reports? reports) ? reports.By.Values.Count(at => IsFresh(at, now)) : 0;

    private bool IsFresh(Instant at, Instant now) => now.Since(at) <= settings.DeadAfterMicros;

    private static int HighWatermark(int observers) => (observers * 7 + 9) / 10;

    /// <summary>
    /// The observers that report one member, the time of each one's last report, and the time of the first report.
    /// </summary>
    private sealed record Reports(Instant Since)
    {
        internal SortedDictionary<AgentId, Instant> By { get; } = [];
    }
}
