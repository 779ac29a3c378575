using System.Runtime.InteropServices;

namespace Swarm.Cli.Agent;

/// <summary>The versions of the kernel and the C library, and whether an agent can run programs with them.</summary>
/// <param name="Kernel">The kernel's version.</param>
/// <param name="Glibc">That of glibc; null for another library.</param>
internal sealed partial record SystemVersions(Version Kernel, Version? Glibc)
{
    private static readonly Version s_oldestKernel = new(4, 18);
    private static readonly Version s_oldestGlibc = new(2, 28);

    /// <summary>Why an agent cannot run; null if it can.</summary>
    internal string? Problem => Kernel >= s_oldestKernel && Glibc >= s_oldestGlibc ? null
        : $"This host has {this}. An agent needs at least Linux {s_oldestKernel} and glibc {s_oldestGlibc}, as in "
            + "RHEL 8 or Debian 10; start it on a newer host.";

    internal static SystemVersions OfThisHost()
    {
        try
        {
            return new(Environment.OSVersion.Version, Version.Parse(Marshal.PtrToStringUTF8(GlibcVersion())!));
        }
        catch (EntryPointNotFoundException)
        {
            return new(Environment.OSVersion.Version, null);
        }
    }

    /// <inheritdoc/>
    public override string ToString() =>
        $"Linux {Kernel.ToString(2)} and {(Glibc is null ? "no glibc" : $"glibc {Glibc}")}";

    [LibraryImport("libc", EntryPoint = "gnu_get_libc_version")]
    private static partial nint GlibcVersion();
}
