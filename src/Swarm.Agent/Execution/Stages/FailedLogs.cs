using System.Text;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Stages;

/// <summary>Keeps the <see cref="StepLogs"/> of a failed attempt with its standard error.</summary>
internal static class FailedLogs
{
    private const int MaxBytes = 4 << 20;
    private const int MaxLines = 5;
    private const int MaxQuotedLength = 400;

    /// <summary>Keeps the end of each log, masked, and quotes the one that was written last.</summary>
    internal static ActivityOutcome.Failed Keep(
        ActivityOutcome.Failed failed, Workspace workspace, AttemptSecrets secrets, long maxLogBytes)
    {
        (DateTime Written, string Title, string Lines) quote = (DateTime.MinValue, "", "");
        foreach (string name in StepLogs.NamesOf(workspace.Order.Spec))
        {
            try
            {
                using SafeFileHandle? file = JobStreams.OpenOutput(workspace, name);
                if (file is null)
                {
                    continue;
                }

                byte[] log = EndOf(file, secrets, (int)Math.Min(MaxBytes, maxLogBytes));
                if (LastLines(log) is { Length: > 0 } lines && File.GetLastWriteTimeUtc(file) >= quote.Written)
                {
                    quote = (File.GetLastWriteTimeUtc(file), $"\n{Printable.Of(name, 60)} ends:\n", lines);
                }

                Directory.CreateDirectory(Path.GetDirectoryName(workspace.ErrorLog)!);
                File.AppendAllBytes(workspace.ErrorLog, StepLogs.Write(name, log));
            }
            catch (Exception lost) when (lost is IOException or UnauthorizedAccessException)
            {
                // The attempt's own failure is the one to report.
            }
        }

        return failed with
        {
            Message = failed.Message + quote.Title + quote.Lines,
            Facts = failed.Facts.WithOutput(quote.Lines),
        };
    }

    private static byte[] EndOf(SafeFileHandle file, AttemptSecrets secrets, int maxBytes)
    {
        long length = RandomAccess.GetLength(file);
        byte[] end = new byte[Math.Min(length, maxBytes)];
        long skipped = length - end.Length;
        end = secrets.Mask(end.AsSpan(0, RandomAccess.Read(file, end, skipped)));
        if (skipped == 0)
        {
            return end;
        }

        // The cut may have split a secret, which is then not masked.
        int start = end.AsSpan().IndexOfAny("\r\n"u8) is >= 0 and int newline ? newline + 1 : end.Length / 2;
        return [.. "[swarm: the beginning of this log is left out]\n"u8, .. end.AsSpan(start)];
    }

    private static string LastLines(byte[] log)
    {
        string text = Encoding.UTF8.GetString(log.AsSpan(Math.Max(0, log.Length - MaxQuotedLength)));
        return string.Join(
            '\n',
            text.Split(['\n', '\r'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                .TakeLast(MaxLines).Select(line => Printable.Of(line, MaxQuotedLength)));
    }
}
