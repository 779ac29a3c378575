using Swarm.Agent.Control.Campaigns;
using Swarm.Core.Queries;
using Samples = System.Collections.Generic.IReadOnlyList<(long InputBytes, long Value, bool IsLowerBound)>;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.History;

/// <summary>Lists the predictions for a campaign's kinds of activity, a page at a time.</summary>
internal static class PredictionPages
{
    private const int PageSize = 1000;

    /// <summary>Reads a page. Runs on the event loop.</summary>
    internal static V1.PredictionsReply Read(CoreQueries queries, V1.PredictionsRequest request)
    {
        CampaignQueries campaign = CampaignSelector.Campaign(queries, request.Campaign);
        IReadOnlyList<(string Name, string Plugin)> kinds = ActivityKinds.Of(campaign.Graph).All;
        int from = Math.Clamp(request.FromKind, 0, kinds.Count);
        int to = Math.Min(kinds.Count, from + PageSize);
        V1.PredictionsReply reply = new() { NextKind = to < kinds.Count ? to : 0 };
        (reply.MilliCores, reply.SpeedPermille) = queries.Capacity;
        for (int kind = from; kind < to; kind++)
        {
            if (queries.Predict(campaign, kind) is { } known)
            {
                (SizeModel.Estimate time, SizeModel.Estimate memory) = (Summarize(known.Time), Summarize(known.Memory));
                reply.Kinds.Add(new V1.KindPrediction
                {
                    Name = kinds[kind].Name,
                    Plugin = kinds[kind].Plugin,
                    Runs = time.Runs,
                    MedianMicros = time.Expected,
                    HighMicros = time.Seen,
                    MedianMemoryBytes = memory.Expected,
                    HighMemoryBytes = memory.Seen,
                    TimeSamples = Encode(known.Time),
                    MemorySamples = Encode(known.Memory),
                });
            }
        }

        return reply;
    }

    private static SizeModel.Estimate Summarize(Samples samples) =>
        SizeModel.Of(samples.Select(one => new SizeModel.Sample(0, one.Value, one.IsLowerBound)))?.At(0) ?? default;

    private static V1.SizeSamples Encode(Samples samples) => new()
    {
        InputBytes = { samples.Select(one => one.InputBytes) },
        Values = { samples.Select(one => one.Value) },
        IsLowerBound = { samples.Select(one => one.IsLowerBound) },
    };
}
