using Swarm.Analysis.Prediction;
using Swarm.Analysis.Traces;
using Swarm.Sdk;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Analysis.Client;

/// <summary>Reads what the swarm has learned about kinds of activity.</summary>
public static class PredictionClient
{
    /// <summary>The predictions for the kinds of a submitted campaign.</summary>
    public static async Task<Predictions> ReadPredictionsAsync(
        this SwarmClient client, CampaignTrace trace, CancellationToken cancellationToken)
    {
        Dictionary<ActivityKind, KindPrediction> kinds = [];
        V1.PredictionsReply reply = new();
        do
        {
            reply = await client.Connection.CallAsync(
                (control, request, options) => control.ReadPredictionsAsync(request, options),
                new V1.PredictionsRequest { Campaign = trace.Id, FromKind = reply.NextKind },
                cancellationToken);
            foreach (V1.KindPrediction one in reply.Kinds)
            {
                kinds[new ActivityKind(one.Name, one.Plugin)] = new KindPrediction(
                    ModelOf(one.TimeSamples, one.Runs, one.MedianMicros, one.HighMicros),
                    ModelOf(one.MemorySamples, one.Runs, one.MedianMemoryBytes, one.HighMemoryBytes));
            }
        }
        while (reply.NextKind > 0);

        return new Predictions(kinds, reply.MilliCores, reply.SpeedPermille);
    }

    // An agent before 0.5.0 sends only the median and the 95th percentile, so runs are made up that have those.
    private static SizeModel? ModelOf(V1.SizeSamples? samples, int runs, long median, long high) => SizeModel.Of(
        samples?.InputBytes.Zip(samples.Values, samples.IsLowerBound)
            .Select(one => new SizeModel.Sample(one.First, one.Second, one.Third))
        ?? Enumerable.Range(0, high > 0 ? runs : 0)
            .Select(i => new SizeModel.Sample(0, 2 * i < runs ? median : high)));
}
