using System.Diagnostics;
using System.Globalization;
using Swarm.Tests;

namespace Swarm.Benchmarks.Sites;

/// <summary>The baseline: rsync over ssh to this host, with a private sshd and keys.</summary>
internal static class RsyncOverSsh
{
    // Prints the microseconds that the copy and the follow-up command took.
    private const string Script = """
        set -e
        what=$1 then=$2 port=$3
        d=$(mktemp -d)
        trap 'kill "$sshd" 2>/dev/null; rm -rf "$d"' EXIT
        mkdir -p /run/sshd
        ssh-keygen -q -t ed25519 -N '' -f "$d/host"; ssh-keygen -q -t ed25519 -N '' -f "$d/user"
        echo "[127.0.0.1]:$port $(cut -d' ' -f1,2 "$d/host.pub")" > "$d/known"
        printf '%s\n' "Port $port" 'ListenAddress 127.0.0.1' "HostKey $d/host" "AuthorizedKeysFile $d/user.pub" \
          'PidFile none' 'UsePAM no' 'StrictModes no' > "$d/config"
        $(PATH="$PATH:/usr/sbin" command -v sshd) -D -f "$d/config" -E "$d/log" & sshd=$!
        ssh="ssh -F none -i $d/user -oUserKnownHostsFile=$d/known -oBatchMode=yes -p $port"
        for i in $(seq 100); do $ssh 127.0.0.1 true 2>/dev/null && break; sleep 0.1; done
        begin=$(date +%s%N)
        rsync -a -e "$ssh" "127.0.0.1:$what" "$d/copy"
        find "$d/copy" -type f -exec "$then" {} + > /dev/null
        echo $(( ($(date +%s%N) - begin) / 1000 ))
        """;

    /// <summary>Measures the time to copy a file or folder and run a program on the copy.</summary>
    internal static async Task<double> SecondsAsync(string what, string then, CancellationToken ct)
    {
        string port = LoopbackPort.Reserve().ToString(CultureInfo.InvariantCulture);
        ProcessStartInfo start = new("/bin/bash", ["-c", Script, "rsync", what, then, port])
        {
            RedirectStandardOutput = true,
        };
        using Process process = Process.Start(start)!;
        string output = await process.StandardOutput.ReadToEndAsync(ct);
        await process.WaitForExitAsync(ct);
        return process.ExitCode == 0
            ? double.Parse(output, CultureInfo.InvariantCulture) / 1e6
            : throw new InvalidOperationException($"rsync over ssh ended with {process.ExitCode}");
    }
}
