using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.State.Sites;
using Swarm.Model;
using Swarm.Protocol;
using Xunit;

namespace Swarm.UnitTests.Core.Sites;

/// <summary>What becomes of each property of an activity that is delegated to another site.</summary>
public sealed class DelegatedPropertyTests
{
    private const string Site = "hpc";

    private static readonly Dictionary<string, string> s_pair = new() { ["A"] = "b" };

    private static readonly ActivitySpec s_plain = new()
    {
        Name = "work",
        Plugin = "noop",
        Outputs = [DataRef.Parse("x")],
    };

    private enum Treatment
    {
        /// <summary>The other site gets it as it is.</summary>
        Sent,

        /// <summary>It matters only to the origin, and the other site gets the default.</summary>
        Cleared,

        /// <summary>An activity that has it is not delegated.</summary>
        Refused,
    }

    public static TheoryData<string> SpecProperties =>
        [.. typeof(ActivitySpec).GetProperties().Select(property => property.Name)];

    [Theory]
    [MemberData(nameof(SpecProperties))]
    public void Every_activity_property_is_sent_cleared_or_refused_as_declared(string property)
    {
        (Treatment declared, ActivitySpec spec) = Declare(property);
        object? ValueIn(ActivitySpec one) => typeof(ActivitySpec).GetProperty(property)!.GetValue(one);
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse("c"), "campaign", [s_plain], []);
        Assert.NotEqual(ValueIn(s_plain), ValueIn(spec));

        string? refusal = DelegationRules.GetRefusalReason(graph, CampaignOwner.Local, spec, Site);

        Assert.Equal(declared == Treatment.Refused, refusal is not null);
        if (refusal is null)
        {
            RunOrder order = new(new(graph.Id, 0), Attempt.First, graph, new Dictionary<int, ProducedOutput>())
            {
                Adjusted = spec,
            };
            CampaignGraph sent = new Delegation(CampaignId.Parse("d"), Site, order)
                .ToCampaign(new Dictionary<int, ProvidedOutputs>());
            ActivitySpec received = CampaignCodec.Decode(CampaignCodec.Encode(sent)).Activities[^1];
            Assert.Equivalent(ValueIn(declared == Treatment.Sent ? spec : s_plain), ValueIn(received), strict: true);
        }
    }

    private static (Treatment, ActivitySpec) Declare(string property) => property switch
    {
        "Name" => (Treatment.Sent, s_plain with { Name = "other" }),
        "Plugin" => (Treatment.Sent, s_plain with { Plugin = "site-plugin" }),
        "Arguments" => (Treatment.Sent, s_plain with { Arguments = ["x"] }),
        "Options" => (Treatment.Sent, s_plain with { Options = s_pair }),
        "Environment" => (Treatment.Sent, s_plain with { Environment = s_pair }),
        "Inputs" => (Treatment.Sent, s_plain with { Inputs = [new(DataRef.Parse("https://example.org/a"), "a")] }),
        "Outputs" => (Treatment.Sent, s_plain with { Outputs = [DataRef.Parse("y")] }),
        "OptionalOutputs" => (Treatment.Sent, s_plain with { OptionalOutputs = s_plain.Outputs }),
        "OutputPatterns" => (Treatment.Sent, s_plain with { OutputPatterns = [new("*.txt")] }),
        "WorkingDirectory" => (Treatment.Sent, s_plain with { WorkingDirectory = DataRef.Parse("@agentdir/w") }),
        "OutputDirectory" => (Treatment.Sent, s_plain with { OutputDirectory = DataRef.Parse("o") }),
        "StandardInput" => (Treatment.Sent, s_plain with { StandardInput = "i" }),
        "StandardOutput" => (Treatment.Sent, s_plain with { StandardOutput = "o" }),
        "StandardError" => (Treatment.Sent, s_plain with { StandardError = "e" }),
        "FailurePatterns" => (Treatment.Sent, s_plain with { FailurePatterns = ["x"] }),
        "Placement" => (Treatment.Sent, s_plain with { Placement = new(Tag: "gpu") }),
        "Resources" => (Treatment.Sent, s_plain with { Resources = new Resources(500) }),
        "TimeLimit" => (Treatment.Sent, s_plain with { TimeLimit = TimeSpan.FromHours(1) }),
        "Lease" => (Treatment.Sent, s_plain with { Lease = TimeSpan.FromHours(1) }),
        "WaitLimit" => (Treatment.Sent, s_plain with { WaitLimit = TimeSpan.FromHours(1) }),
        "ExpectedTime" => (Treatment.Sent, s_plain with { ExpectedTime = TimeSpan.FromHours(1) }),
        "Checkpoint" => (Treatment.Sent, s_plain with { Checkpoint = new(["state"]) }),
        "Metadata" => (Treatment.Sent, s_plain with { Metadata = s_pair }),
        "OutputMetadata" => (Treatment.Sent, s_plain with { OutputMetadata = [new("x", s_pair)] }),

        "After" => (Treatment.Cleared, s_plain with { After = ["earlier"] }),
        "Retries" => (Treatment.Cleared, s_plain with { Retries = 2 }),
        "RetryPolicy" => (Treatment.Cleared, s_plain with { RetryPolicy = new(TimePercent: 200) }),
        "IsRepeatable" => (Treatment.Cleared, s_plain with { IsRepeatable = true }),
        "IsIntermediate" => (Treatment.Cleared, s_plain with { IsIntermediate = true }),
        "Step" => (Treatment.Cleared, s_plain with { Step = "align" }),
        "Results" => (Treatment.Cleared, s_plain with { Results = [new SavedOutput("", "saved")] }),
        "IsForced" => (Treatment.Cleared, s_plain with { IsForced = true }),
        "Priority" => (Treatment.Cleared, s_plain with { Priority = 3 }),
        "Limits" => (Treatment.Cleared, s_plain with { Limits = [new("downloads", 1)] }),
        "GeneratedBy" => (Treatment.Cleared, s_plain with { GeneratedBy = "each.expand" }),
        "Provided" => (Treatment.Cleared, s_plain with { Provided = new(OutputManifest.Empty, null) }),

        // A valid campaign has an expansion only on an activity of that plugin.
        "Expansion" =>
            (Treatment.Refused, s_plain with { Plugin = Expansion.Plugin, Expansion = new(default, "join") }),
        "Hook" => (Treatment.Refused, s_plain with { Hook = new(HookEvent.End) }),
        "NeedsApproval" => (Treatment.Refused, s_plain with { NeedsApproval = true }),
        "StartsOnce" => (Treatment.Refused, s_plain with { StartsOnce = true }),
        "StaysAtSite" => (Treatment.Refused, s_plain with { StaysAtSite = true }),
        "Copies" => (Treatment.Refused, s_plain with { Copies = 2 }),
        _ => throw new InvalidOperationException($"declare whether {property} is sent, cleared or refused"),
    };
}
