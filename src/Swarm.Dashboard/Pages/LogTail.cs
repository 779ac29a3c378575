using System.Text;
using System.Text.RegularExpressions;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Pages;

/// <summary>The end of an attempt's standard output and standard error, as text of a bounded length.</summary>
public sealed partial record LogTail(string Output, string Error)
{
    public const int Lines = 200;

    public const int MaxBytes = 64 << 10;

    /// <summary>Whether a stream has reached the limit in bytes, so that its beginning is missing.</summary>
    public bool IsCut { get; init; }

    internal static async Task<LogTail> ReadAsync(
        SwarmClient client, LogQuery query, CancellationToken cancellationToken)
    {
        List<byte> output = [], error = [];
        await foreach (LogPiece piece in client.LogsAsync(query, cancellationToken))
        {
            List<byte> kept = piece.IsError ? error : output;
            kept.AddRange(piece.Content.Span);
            kept.RemoveRange(0, Math.Max(0, kept.Count - MaxBytes));
        }

        return new LogTail(Decode(output), Decode(error))
        {
            IsCut = Math.Max(output.Count, error.Count) == MaxBytes,
        };
    }

    private static string Decode(List<byte> bytes) => TerminalCodes().Replace(Encoding.UTF8.GetString([.. bytes]), "");

    [GeneratedRegex(@"\e\[[0-9;?]*[A-Za-z]|[\x00-\x08\x0b\x0c\x0e-\x1f]")]
    private static partial Regex TerminalCodes();
}
