using Swarm.Core.Local.Appends;
using Swarm.Core.Local.Overlay;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Overlay;
using Swarm.Core.Topology;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

/// <summary>How an agent estimates its latency to peers, and when it reports it.</summary>
public sealed class LatencySurveyTests
{
    private const int Kept = 8;

    private static readonly AgentId s_peer = AgentId.Parse("b");

    private readonly LogBuilder _log = new();
    private readonly Outbox _outbox = new();

    [Fact]
    public void Latency_is_half_the_minimum_of_the_last_eight_round_trips()
    {
        PeerLatencies row = new();
        Assert.Equal(0, row.MicrosTo(s_peer));

        row.Add(s_peer, 2_000);
        for (int trip = 1; trip < Kept; trip++)
        {
            row.Add(s_peer, 9_000);
            Assert.Equal(1_000, row.MicrosTo(s_peer));
        }

        row.Add(s_peer, 8_000);
        Assert.Equal(4_000, row.MicrosTo(s_peer));
    }

    [Fact]
    public void The_full_report_is_sent_twice_and_then_only_changes()
    {
        MemberKey self = _log.Found("a");
        MemberKey[] others = [_log.Join("b"), _log.Join("c"), _log.Join("d")];
        _log.Install([self], [self, .. others]);
        Committee committee = RingState.CommitteeOf(_log.State.Views.Swarm, _log.State.View);
        LatencySurvey survey = new(_log.Settings, _log.State);
        survey.Begin(self, At(0));

        survey.Add(others[0].Agent, 20_000);
        survey.Add(others[1].Agent, 40_000);
        Assert.Null(ReportAt(1));
        survey.Add(others[2].Agent, 60_000);
        Assert.Equal([(1, 10_000), (2, 20_000), (3, 30_000)], ReportAt(2));
        Assert.Equal(others.Length, _outbox.Effects.Count);
        Assert.Equal([(1, 10_000), (2, 20_000), (3, 30_000)], ReportAt(5));

        for (int trip = 0; trip < Kept; trip++)
        {
            survey.Add(others[0].Agent, 21_000);
            survey.Add(others[1].Agent, 50_000);
        }

        Assert.Null(ReportAt(6));
        Assert.Equal([(2, 25_000)], ReportAt(70));
        Assert.Null(ReportAt(140));

        IEnumerable<(int, int)>? ReportAt(int second)
        {
            _outbox.Clear();
            return survey.Report(committee, self, At(second), _outbox) is { } report
                ? report.Indexes.Zip(report.Micros) : null;
        }
    }

    [Fact]
    public void A_large_swarm_measures_common_landmarks_and_ignores_other_latencies()
    {
        MemberKey[] members = _log.Gather(LatencySurvey.MaxMeshSize + 1);
        Committee committee = _log.RingCommittee();
        OverlayAgreement agreement = new(_log.Settings, _log.State, new AppendTracker(_log.Settings));
        agreement.Begin(committee.Members[0], At(0));
        HashSet<int> measured = [];
        foreach (MemberKey self in members)
        {
            LatencySurvey survey = new(_log.Settings, _log.State);
            survey.Begin(self, At(0));
            for (int turn = 0; turn < 4; turn++)
            {
                AgentId[] asked = [.. survey.NextTargets()];
                Assert.InRange(asked.Length, 1, 8);
                Array.ForEach(asked, peer => survey.Add(peer, 20_000));
            }

            PeerMessage.LatencyReport report = survey.Report(committee, self, At(1), _outbox)!;
            measured.UnionWith(report.Indexes);
            agreement.OnLatencyReport(self, report with
            {
                Indexes = [.. Enumerable.Range(0, members.Length)],
                Micros = [.. Enumerable.Repeat(10_000, members.Length)],
            });
        }

        Assert.Equal(32, measured.Count);
        _outbox.Clear();
        agreement.Work(At(1), _outbox);
        LatencyReports rows = Assert.Single(_outbox.Effects.OfType<Effect.ComputeRings>()).Task.Rows;
        Assert.All(Enumerable.Range(0, members.Length), from => Assert.True(measured.SetEquals(
            Enumerable.Range(0, members.Length).Where(to => rows.Row(from)!.Value.Span[to] > 0))));
    }

    private static Instant At(int seconds) => new(seconds * 1_000_000L);
}
