using System.ComponentModel;
using System.Diagnostics;
using Swarm.Agent.Platform;

namespace Swarm.Cli.Insight;

/// <summary>
/// Opens a URL that contains a secret. Other users can read command lines, so the browser is given a private file that
/// forwards to the URL. Disposal deletes the file.
/// </summary>
internal sealed class BrowserLauncher : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-dashboard-");

    /// <summary>Starts <c>$BROWSER</c>, or the desktop's browser; null if there is neither.</summary>
    internal static BrowserLauncher? TryOpen(Uri url, CommandContext context)
    {
        bool hasDesktop = $"{context.Variable("DISPLAY")}{context.Variable("WAYLAND_DISPLAY")}".Length > 0;
        string? program = context.Variable("BROWSER") is { Length: > 0 } named ? named : hasDesktop ? "xdg-open" : null;
        if (program is null)
        {
            return null;
        }

        BrowserLauncher launcher = new();
        try
        {
            string page = Path.Combine(launcher._folder.FullName, "open.html");
            File.WriteAllText(
                page, $"<!DOCTYPE html><meta http-equiv=\"refresh\" content=\"0; url={url.AbsoluteUri}\">");

            // In its own session and without our streams, the browser outlives Ctrl-C and does not write to the result.
            using Process started = HostProgram.Start(new ProcessStartInfo(
                "/bin/sh", ["-c", "exec setsid -f \"$0\" \"$1\" </dev/null >/dev/null 2>&1", program, page]));
        }
        catch (Exception failure) when (failure is IOException or Win32Exception)
        {
            context.Terminal.WriteMessage($"No browser could be started ({failure.Message}). Open the URL yourself.");
        }

        return launcher;
    }

    public void Dispose()
    {
        if (Directory.Exists(_folder.FullName))
        {
            _folder.Delete(recursive: true);
        }
    }
}
