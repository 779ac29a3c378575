using Google.Protobuf;
using Swarm.Agent.Wire;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.State.Triggers;
using Swarm.Model;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Triggers;

/// <summary>Builds triggers and firings through their wire form.</summary>
internal static class TriggerSamples
{
    internal static TriggerTerms Folder { get; } = new("frames", TriggerTerms.MaxMicros, 1000, int.MaxValue, 1)
    {
        Folder = (DataRef.At)DataRef.Parse("a://in"),
        Pattern = "*",
        BatchSize = 1,
    };

    internal static ActivitySpec Reader { get; } = new()
    {
        Name = "read",
        Plugin = "noop",
        Arguments = ["cat", "incoming"],
        Inputs = [ActivityInput.Of(TriggerInputs.All)],
    };

    internal static TriggerDefinition Define(TriggerTerms terms, ActivitySpec? activity = null)
    {
        CampaignGraph template = CampaignGraph.Create(CampaignId.Parse("t"), "template", [activity ?? Reader], []);
        V1.TriggerDefinition wire = new()
        {
            Campaign = ByteString.CopyFrom(CampaignCodec.Encode(template).Span),
            Terms = TriggerCodec.Write(terms),
        };
        return TriggerCodec.Decode(wire.ToByteArray()).Definition;
    }

    internal static LogEntry.TriggerAdded Add(TriggerTerms terms) => new(Define(terms), CampaignOwner.Local);

    internal static LogEntry.CampaignSubmitted Fire(TriggerRecord trigger, params IReadOnlyList<TriggerFile> files)
    {
        TriggerFiring firing = new(trigger.Definition, trigger.AddedMicros, trigger.Fired + 1, 7) { Files = files };
        CampaignGraph template = TriggerCodec.Decode(trigger.Definition.Bytes).Template;
        return new(TriggerTemplate.Instantiate(template, firing), trigger.Definition.Digest)
        {
            Owner = trigger.Owner,
            Firing = firing,
        };
    }
}
