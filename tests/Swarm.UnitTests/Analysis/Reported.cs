using Swarm.Analysis.Findings;
using Swarm.Model;
using Swarm.Sdk.Views;

namespace Swarm.UnitTests.Analysis;

/// <summary>What an agent reports, in short.</summary>
internal static class Reported
{
    /// <param name="reasons">Each is <c>KIND|SUBJECT|TEXT</c>.</param>
    internal static Explanation Explanation(params string[] reasons)
    {
        (Wait Wait, string Reason)[] waits =
        [
            .. reasons.Select(reason => reason.Split('|'))
                .Select(parts => (new Wait(Enum.Parse<WaitKind>(parts[0]), parts[1]), parts[2])),
        ];
        return new([.. waits.Select(one => one.Reason)], []) { Waits = waits };
    }

    internal static CampaignWait Wait(string activity, int count, string reason, string remedy, Wait wait) =>
        new(activity, count, reason, remedy) { Facts = new() { Wait = wait } };

    /// <summary>The diagnosis of a stored failure that has only its text.</summary>
    internal static Diagnosis Failure(ErrorCode code, string message, bool isNearLimit = false) =>
        FailureClassifier.Of(code, message, OlderTexts.OfMessage(code, message), isNearLimit);
}
