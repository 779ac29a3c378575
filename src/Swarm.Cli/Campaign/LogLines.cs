using System.Text;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Campaign;

/// <summary>Reads the log of an attempt as lines, for the commands that mix those of several activities.</summary>
internal static class LogLines
{
    private const int MaxLineLength = 64 * 1024;

    /// <summary>Passes on each line, and whether it is of standard error. The last may be unfinished.</summary>
    /// <exception cref="SwarmException">The log or its rest is not available.</exception>
    internal static async Task ReadAsync(
        SwarmClient client, LogQuery query, Action<string, bool> onLine, CancellationToken cancellationToken)
    {
        List<byte>[] pending = [[], []];
        try
        {
            await foreach (LogPiece piece in query.Follow
                ? new ResumingLog(client.Connection, query).ReadAsync(cancellationToken)
                : client.LogsAsync(query, cancellationToken))
            {
                List<byte> line = pending[piece.IsError ? 1 : 0];
                foreach (byte next in piece.Content.Span)
                {
                    line.Add(next);
                    if (next == '\n'
                        || (line.Count >= MaxLineLength && (next < 0x80 || line.Count >= 2 * MaxLineLength)))
                    {
                        Flush(piece.IsError);
                    }
                }
            }
        }
        finally
        {
            Flush(isError: false);
            Flush(isError: true);
        }

        void Flush(bool isError)
        {
            if (pending[isError ? 1 : 0] is [_, ..] line)
            {
                string text = Encoding.UTF8.GetString([.. line]).TrimEnd('\n');
                line.Clear();
                onLine(text, isError);
            }
        }
    }

    /// <summary>A line with the name of its activity, and the number of any later attempt.</summary>
    internal static string WithName(LogQuery query, string line) =>
        $"[{Printable.Of(query.Activity, 200)}{(query.Attempt > 1 ? $", attempt {query.Attempt}" : "")}] {line}";
}
