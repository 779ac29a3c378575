using Google.Protobuf;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Setup;

/// <summary>
/// The campaign that sends a file to a new host and back. The inviter signs it, because that host has no user.
/// </summary>
internal static class JoinCheck
{
    private const double Cores = 0.01;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Whether an agent runs its scripts. One that only moves files or submits jobs does not.</summary>
    internal static bool RunsOn(string agent, IEnumerable<AgentEntry> agents) =>
        agents.Any(one => one.Agent == agent && one.Plugins.Contains("shell"));

    internal static async Task<byte[]> SignAsync(
        SwarmClient client, string issuer, string host, CancellationToken cancellationToken)
    {
        // Content that no agent has yet, so that it must be transferred.
        string word = Guid.NewGuid().ToString("N");
        Sdk.Campaign campaign = new($"join-{host}", file: "");
        Sdk.Activity Step(string name, string agent, string script) =>
            campaign.Step(name).Bash(script).On(agent).Needs(Cores);
        Sdk.Activity send = Step("send", issuer, $"seq -f '{word} %g' 10000 > sent").Writes("sent").Intermediate();
        Sdk.Activity answer =
            Step("answer", host, "tac sent > answer").Reads(send.Output).Writes("answer").Intermediate();
        Step("compare", issuer, "[ \"$(tac answer)\" = \"$(cat sent)\" ]").Reads(send.Output, answer.Output);
        ReadOnlyMemory<byte> bytes = (await campaign.FreezeAsync(client, cancellationToken)).Bytes;

        // Anybody can submit this request, once.
        return new V1.SubmitRequest
        {
            Campaign = ByteString.CopyFrom(bytes.Span),
            Proof = client.Connection.Prove(Digest.Of(bytes.Span)),
        }.ToByteArray();
    }

    /// <summary>Runs it, and says how it went. Returns whether it has passed; null if that is unknown.</summary>
    internal static async Task<bool?> RunAsync(
        SwarmClient client, ReadOnlyMemory<byte> signed, CommandContext context, CancellationToken cancellationToken)
    {
        try
        {
            V1.SubmitRequest request = WireParser.Parse(V1.SubmitRequest.Parser, signed.ToArray());
            string id = (await client.Connection
                .CallAsync((c, r, o) => c.SubmitAsync(r, o), request, cancellationToken)).CampaignId;
            context.Terminal.WriteMessage("Testing this host with a small campaign, which may wait for a free core.");
            long began = context.Time.GetTimestamp();
            CampaignSummary summary;
            while (!(summary = await client.SummaryOfAsync(id, cancellationToken)).State.IsFinal()
                && context.Time.GetElapsedTime(began) < s_timeout)
            {
                await Task.Delay(s_pollInterval, context.Time, cancellationToken);
            }

            bool? hasPassed = summary.State.IsFinal() ? summary.State == ActivityState.Completed : null;
            string outcome = hasPassed is null ? "not ended" : "failed";
            context.Terminal.WriteMessage(hasPassed == true
                ? "Checked: this host ran an activity, and data went both ways."
                : $"Warning: this host has joined, but its test campaign has {outcome}. "
                    + $"User {summary.Owner} sees why with 'swarm campaign show {id}'.");
            return hasPassed;
        }
        catch (SwarmException refused)
        {
            context.Terminal.WriteMessage($"Warning: this host has joined, but was not tested: {refused.Message}");
            return null;
        }
    }
}
