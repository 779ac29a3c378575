using Swarm.Protocol.V1;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>The calls behind <c>swarm policy</c>.</summary>
internal sealed class PolicyClient(FailoverConnection connection)
{
    internal async Task<PolicyReport> ShowAsync(CancellationToken cancellationToken) => Read(await connection
        .CallAsync((c, r, o) => c.ShowPolicyAsync(r, o), new ShowPolicyRequest(), cancellationToken)
        .ConfigureAwait(false));

    internal async Task<PolicyReport> SetAsync(PolicyReport.Settings settings, CancellationToken cancellationToken)
    {
        SetPolicyRequest request = new()
        {
            Settings = new PolicySettings
            {
                Name = settings.Name,
                Weights = { settings.Weights },
                Objectives = settings.Objectives,
                Adviser = settings.Adviser,
                CallsPerHour = settings.CallsPerHour,
            },
            Order = connection.ProveRequest(SignedTextOf(settings)),
        };
        return Read(await connection.CallAsync((c, r, o) => c.SetPolicyAsync(r, o), request, cancellationToken)
            .ConfigureAwait(false));
    }

    /// <summary>The text that the operator signs.</summary>
    internal static string SignedTextOf(PolicyReport.Settings settings) =>
        $"set-policy {settings.Name} {string.Join(',', settings.Weights)} {settings.CallsPerHour} {settings.Adviser} "
        + settings.Objectives;

    private static PolicyReport Read(PolicyStatus wire) => new(
        new PolicyReport.Settings(
            wire.Settings.Name, wire.Settings.Weights, wire.Settings.Objectives, wire.Settings.Adviser,
            wire.Settings.CallsPerHour),
        wire.Agent,
        wire.SetBy,
        wire.Revision == 0 ? null : DateTimeOffset.UnixEpoch.AddMicroseconds(wire.SetMicros))
    {
        Answers = wire.Answers,
        Fallbacks = wire.Fallbacks,
        Problem = wire.Problem,
        NextCall = TimeSpan.FromMicroseconds(wire.NextCallMicros),
        Decisions =
        [
            .. wire.Decisions.Select(one => new PolicyReport.Decision(
                one.Advice.CampaignId, one.ActivityName, one.Advice.Action, one.Advice.Reason,
                TimeSpan.FromMicroseconds(one.AgeMicros))),
        ],
        Estimates =
        [
            .. wire.Estimates.Select(one =>
                new PolicyReport.Estimate(one.Agent, one.Owner, one.Kind, one.Runs, one.SuccessPermille)),
        ],
    };
}
