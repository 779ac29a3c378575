using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;

namespace Swarm.Cli.Agent;

/// <summary>
/// Writes the command's own messages in the form of the agent's JSON log, with which they share a file or a journal.
/// </summary>
internal sealed class JsonMessageWriter(TextWriter target, TimeProvider time) : TextWriter
{
    internal const string TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ";

    public override Encoding Encoding => target.Encoding;

    public override void WriteLine(string? value) => target.WriteLine(new JsonObject
    {
        ["Timestamp"] = time.GetUtcNow().ToString(TimestampFormat, CultureInfo.InvariantCulture),
        ["EventId"] = 0,
        ["LogLevel"] = value?.StartsWith("Warning:", StringComparison.Ordinal) == true ? "Warning" : "Information",
        ["Category"] = "Swarm.Cli",
        ["Message"] = value,
    }.ToJsonString());

    public override void Write(char value) => target.Write(value);

    public override void Flush() => target.Flush();
}
