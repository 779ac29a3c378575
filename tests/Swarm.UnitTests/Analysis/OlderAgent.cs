using Swarm.Analysis.Findings;
using Swarm.Model;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Analysis;

/// <summary>What a client makes of the replies of an agent that sends only texts.</summary>
internal static class OlderAgent
{
    internal static Explanation Explains(params string[] reasons) =>
        CampaignMapper.Of(new V1.ExplainReply { Reasons = { reasons } });

    internal static CampaignWait Waits(string activity, int count, string reason, string remedy) =>
        CampaignMapper.Of(new V1.CampaignWait { Activity = activity, Count = count, Reason = reason, Remedy = remedy });

    internal static Diagnosis Classify(ErrorCode code, string message, bool isNearLimit = false) =>
        FailureClassifier.Of(code, message, OlderTexts.OfMessage(code, message), isNearLimit);
}
