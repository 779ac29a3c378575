using System.Runtime.InteropServices;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>Finds a process that a function has not waited for. It might be writing an output.</summary>
internal static class ChildProcesses
{
    // WNOHANG | WEXITED | WNOWAIT
    private const int OnlyLook = 0x1000005;
    private const int InfoBytes = 128;

    /// <exception cref="InvalidOperationException">One is running.</exception>
    internal static void RequireNone()
    {
        // This fails if there is no child at all, which spares reading the list of each thread.
        if (WaitForAny(0, 0, new byte[InfoBytes], OnlyLook) != 0)
        {
            return;
        }

        foreach (string thread in Directory.EnumerateDirectories("/proc/self/task"))
        {
            try
            {
                if (File.ReadAllText($"{thread}/children").Split(' ') is [[_, ..] child, ..]
                    && !File.ReadAllText($"/proc/{child}/stat").Contains(") Z ", StringComparison.Ordinal))
                {
                    throw new InvalidOperationException(
                        $"The function has returned while '{File.ReadAllText($"/proc/{child}/comm").Trim()}' is still "
                        + "running. Wait for each process that it starts.");
                }
            }
            catch (IOException)
            {
                // The thread or the child has ended.
            }
        }
    }

    [DllImport("libc", EntryPoint = "waitid")]
    private static extern int WaitForAny(int kind, int id, byte[] info, int options);
}
