using System.Diagnostics;
using Swarm.Agent.Configuration;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

/// <summary>A podman with a private store that works on small hosts, and images built from the host's files.</summary>
internal static class PrivatePodman
{
    /// <summary>Builds a root file system from the few host programs that the tests use.</summary>
    internal const string SmallImage = """
        set -e; mkdir -p r/bin r/tmp; cp /bin/dash r/bin/sh
        cp /bin/cat /bin/ls /bin/sleep /usr/bin/head /usr/bin/tail r/bin/
        for f in $(ldd /bin/ls /bin/dash /usr/bin/tail | grep -o '/lib[^ ]*' | sort -u); do
          mkdir -p r$(dirname $f); cp -L $f r$f; done
        tar -C r -cf image.tar .
        """;

    internal static ExecutionOptions OptionsIn(TempFolder folder) => new()
    {
        Containers =
        [
            "podman", "--root", folder.Below("images"), "--runroot", folder.Below("run"),
            "--cgroup-manager", "cgroupfs", "--runtime", "runc",
        ],
        ContainerRun = ["--ulimit", "nofile=1024:1024", "--ulimit", "nproc=1024:1024"],
    };

    /// <summary>Runs a script that creates <c>image.tar</c>, and moves that to a path.</summary>
    internal static async Task MakeAsync(TempFolder folder, string script, string path)
    {
        ProcessStartInfo image = new("sh", ["-c", script]) { WorkingDirectory = folder.Path };
        using Process make = Process.Start(image)!;
        await make.WaitForExitAsync();
        Assert.Equal(0, make.ExitCode);
        File.Move(folder.Below("image.tar"), path);
    }
}
