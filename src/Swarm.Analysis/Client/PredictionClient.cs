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
                kinds[new ActivityKind(one.Name, one.Plugin)] =
                    new KindPrediction(ModelOf(one.TimeSamples), ModelOf(one.MemorySamples));
            }
        }
        while (reply.NextKind > 0);

        return new Predictions(kinds, reply.MilliCores, reply.SpeedPermille);
    }

    private static SizeModel? ModelOf(V1.SizeSamples? samples) => SizeModel.Of(
        samples?.InputBytes.Zip(samples.Values, samples.IsLowerBound)
            .Select(one => new SizeModel.Sample(one.First, one.Second, one.Third)) ?? []);
}
