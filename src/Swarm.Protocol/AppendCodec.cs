using Google.Protobuf;
using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>Converts the appends of an open campaign to and from the bytes that its owner signs.</summary>
internal static class AppendCodec
{
    private const int MaxMessageLength = 2000;

    internal static byte[] Encode(CampaignAppend append) => new V1.CampaignAppend
    {
        CampaignId = append.Campaign.Text,
        Number = append.Number,
        Writer = append.Writer,
        Activities = { append.Activities.Select(ActivityWriter.Write) },
        Files = { append.Files.Select(ActivityWriter.Write) },
        Canceled = { append.Canceled },
        Handled = { append.Handled },
        State = (V1.ProgramState)append.State,
        Message = append.Message,
        HasCleanUp = append.HasCleanUp,
        Stops = append.Stops,
        CleanUps = { append.CleanUps },
    }.ToByteArray();

    /// <summary>Decodes an append. <see cref="Appender"/> validates its activities.</summary>
    /// <exception cref="FormatException">The bytes are malformed.</exception>
    /// <exception cref="CampaignInvalidException">An activity cannot be read.</exception>
    internal static CampaignAppend Decode(ReadOnlySpan<byte> bytes)
    {
        V1.CampaignAppend wire = WireParser.Parse(V1.CampaignAppend.Parser, bytes);
        List<CampaignProblem> problems = [];
        CampaignAppend append = new(CampaignId.Parse(wire.CampaignId), wire.Number, wire.Writer)
        {
            Activities = [.. wire.Activities.Select(new ActivityReader(problems).Read)],
            Files = [.. wire.Files.Select(file => ModelCodec.Decode(file) with { Source = file.Source })],
            Canceled = [.. wire.Canceled],
            Handled = [.. wire.Handled],
            State = wire.State is >= V1.ProgramState.Running and <= V1.ProgramState.Failed ? (ProgramState)wire.State
                : throw new FormatException($"an append has the state {wire.State}"),
            Message = Printable.Of(wire.Message, MaxMessageLength),
            HasCleanUp = wire.HasCleanUp,
            Stops = wire.Stops,
            CleanUps = [.. wire.CleanUps],
        };
        return problems.Count == 0 ? append : throw new CampaignInvalidException(problems);
    }
}
