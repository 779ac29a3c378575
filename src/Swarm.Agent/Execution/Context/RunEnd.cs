using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Context;

/// <summary>How the programs of an attempt have ended.</summary>
/// <param name="Code">Why they failed; <see cref="ErrorCode.None"/> if they did not.</param>
/// <param name="Message">The failure's message, or else the plugin's warning.</param>
internal sealed record RunEnd(
    RunFigures Figures, ErrorCode Code, string Message, string ProcessWarning, IReadOnlyList<string> InputWarnings)
{
    internal static RunEnd Read(BinaryReader reader) => new(
        RunRecord.ReadFigures(reader), (ErrorCode)reader.ReadInt32(), reader.ReadString(), reader.ReadString(),
        reader.ReadTexts());

    internal void Write(BinaryWriter writer)
    {
        RunRecord.WriteFigures(writer, Figures);
        writer.Write((int)Code);
        writer.Write(Message);
        writer.Write(ProcessWarning);
        writer.WriteTexts(InputWarnings);
    }
}
