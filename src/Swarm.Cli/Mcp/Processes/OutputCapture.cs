using System.Text;
using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Cli.Mcp.Processes;

/// <summary>Reads a command's output in bounded memory, and removes its secrets.</summary>
internal static class OutputCapture
{
    /// <summary>How many characters are kept at least of the start, and of the end.</summary>
    internal const int KeptLength = 64 * 1024;

    /// <summary>What stands for the middle of a long output.</summary>
    internal const string Gap = "\n[The middle of this output is left out. Ask for less, such as one activity.]\n";

    // The last lines of a log may begin inside a private key. Each line may have its activity's name before it.
    private static readonly Regex s_endOfKey = new(
        @"(?:^(?:\[.*\] )?[ \t]*[A-Za-z0-9+/=]+\r?\n)+.*-----END [A-Z ]+-----",
        RegexOptions.Multiline | RegexOptions.NonBacktracking);

    // A colour between a name and its value would hide a secret from the redactor.
    private static readonly Regex s_colour = new(@"\e\[[0-9;]*[A-Za-z]", RegexOptions.NonBacktracking);

    /// <summary>Reads to the end, or until the token is canceled.</summary>
    /// <param name="variables">The environment, whose secret values are removed wherever they appear.</param>
    internal static async Task<string> ReadAsync(
        TextReader from, IReadOnlyDictionary<string, string> variables, CancellationToken cancellationToken)
    {
        StringBuilder kept = new();
        bool isCut = false;
        char[] buffer = new char[4096];
        try
        {
            while (await from.ReadAsync(buffer, cancellationToken) is > 0 and int count)
            {
                if (kept.Append(buffer, 0, count).Length > 3 * KeptLength)
                {
                    string all = kept.ToString();
                    kept.Clear().Append(all.AsSpan(0, KeptLength)).Append(all.AsSpan(^KeptLength));
                    isCut = true;
                }
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The command has ended, so its own output is complete.
        }

        string text = kept.ToString();
        if (!isCut)
        {
            return Redact(text, variables);
        }

        // A part of a secret is not recognized, so the lines at the cut are dropped.
        int headEnd = text.LastIndexOfAny(['\n', '\r'], KeptLength - 1) + 1;
        int tailStart = text.IndexOfAny(['\n', '\r'], KeptLength) is >= 0 and int end ? end + 1 : text.Length;
        return Redact(text[..headEnd], variables) + Gap + Redact(text[tailStart..], variables);
    }

    private static string Redact(string text, IReadOnlyDictionary<string, string> variables)
    {
        text = ExportRedactor.Output(s_colour.Replace(text, ""), variables);
        return ExportRedactor.Text(s_endOfKey.Replace(text, ExportRedactor.Hidden)).TrimEnd();
    }
}
