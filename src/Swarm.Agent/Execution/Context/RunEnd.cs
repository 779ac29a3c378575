using Swarm.Agent.Platform;
using Swarm.Core.Messages;

namespace Swarm.Agent.Execution.Context;

/// <summary>How the programs of an attempt have ended.</summary>
/// <param name="Code">Why they failed; <see cref="ErrorCode.None"/> if they did not.</param>
/// <param name="Message">The failure's message, or else the plugin's warning.</param>
internal sealed record RunEnd(
    RunFigures Figures, ErrorCode Code, string Message, string ProcessWarning, IReadOnlyList<string> InputWarnings)
{
    /// <summary>The facts of a failure.</summary>
    internal StatusFacts Facts { get; init; } = StatusFacts.None;

    /// <inheritdoc cref="Plugins.ProcessResult.Answer"/>
    internal byte[]? Answer { get; init; }

    internal static RunEnd Read(BinaryReader reader)
    {
        RunEnd end = new(
            RunRecord.ReadFigures(reader), (ErrorCode)reader.ReadInt32(), reader.ReadString(), reader.ReadString(),
            reader.ReadTexts());

        // The section of an agent of 0.4.0 ends here.
        return end with
        {
            Facts = reader.BaseStream.Position == reader.BaseStream.Length
                ? OlderTexts.OfMessage(end.Code, end.Message) with { IsRead = false }
                : FactsSnapshot.Load(reader.ReadBytes(reader.ReadInt32())),
            Answer = reader.ReadLast(),
        };
    }

    internal void Write(BinaryWriter writer)
    {
        RunRecord.WriteFigures(writer, Figures);
        writer.Write((int)Code);
        writer.Write(Message);
        writer.Write(ProcessWarning);
        writer.WriteTexts(InputWarnings);
        ReadOnlySpan<byte> facts = FactsSnapshot.Save(Facts).Span;
        writer.Write(facts.Length);
        writer.Write(facts);
        writer.WriteLast(Answer);
    }
}
