using System.Globalization;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Cli.Ca;

/// <summary>
/// Erases a secret from this process's command line, which every user of the host can read. The secret is visible until
/// then, so standard input is safer.
/// </summary>
internal static class CommandLineRedactor
{
    private const int ArgumentsFrom = 45;
    private const byte Blank = (byte)'x';

    /// <summary>Overwrites every occurrence of the text, if the host allows it.</summary>
    internal static void Erase(string secret)
    {
        if (!OperatingSystem.IsLinux() || secret.Length == 0)
        {
            return;
        }

        try
        {
            byte[] shown = File.ReadAllBytes("/proc/self/cmdline");
            byte[] sought = Encoding.UTF8.GetBytes(secret);
            byte[] blanks = [.. Enumerable.Repeat(Blank, sought.Length)];
            long start = ArgumentsAt();
            using SafeFileHandle memory =
                File.OpenHandle("/proc/self/mem", FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            for (int at = shown.AsSpan().IndexOf(sought); at >= 0; at = shown.AsSpan().IndexOf(sought))
            {
                RandomAccess.Write(memory, blanks, start + at);
                blanks.CopyTo(shown, at);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException
            or NotSupportedException)
        {
            // The host does not let a process write its own memory through /proc.
        }
    }

    // Field 48 of proc(5); the name before the fields may hold anything, so they are counted from its bracket.
    private static long ArgumentsAt()
    {
        string stat = File.ReadAllText("/proc/self/stat");
        return long.Parse(stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[ArgumentsFrom], CultureInfo.InvariantCulture);
    }
}
