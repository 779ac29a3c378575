using System.Diagnostics;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Execution;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

/// <summary>A real XRootD, WebDAV or GridFTP server, with the settings by which an agent reaches it.</summary>
internal sealed class StorageHost : IAsyncDisposable
{
    // XRootD listens on every address, so it gets a network of its own. It refuses to run as root.
    private const string Xrootd = """
        ip link set lo up
        unshare --map-user=1 --map-group=1 "$0" -c "$1/config" -l "$1/admin/log" &
        echo inside
        wait
        """;

    private const string Certificates = """
        cd "$0"; mkdir trusted; umask 077; exec 2> openssl.log
        new='openssl req -x509 -newkey rsa:2048 -nodes -days 1'
        $new -subj /CN=ca -keyout ca.key -out ca.pem
        for name in localhost user; do
          $new -subj /CN=$name -keyout $name.key -out $name.pem -CA ca.pem -CAkey ca.key \
            -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:$name,IP:127.0.0.1
        done
        hash=$(openssl x509 -hash -noout -in ca.pem)
        cp ca.pem trusted/$hash.0
        printf "access_id_CA X509 '/CN=ca'\npos_rights globus CA:sign\ncond_subjects globus '\"/*\"'\n" \
          > trusted/$hash.signing_policy
        echo "\"/CN=user\" $(id -un)" > gridmap
        """;

    private readonly TempFolder _folder = new();
    private readonly int _port = LoopbackPort.Reserve();
    private readonly string _scheme;
    private ToolDaemon? _daemon;
    private Process? _network;

    private StorageHost(string scheme)
    {
        _scheme = scheme;
        Directory.CreateDirectory(Data);
    }

    internal string Data => _folder.Below("data");

    /// <summary>A port on which no server listens.</summary>
    internal int DeadPort { get; } = LoopbackPort.Reserve();

    internal MoverOptions Options { get; private set; } = new();

    internal static async Task<StorageHost> StartAsync(string scheme)
    {
        StorageHost host = new(scheme);
        try
        {
            await (scheme switch
            {
                "root" => host.StartXrootdAsync(),
                "dav" or "davs" => host.StartWebDavAsync(),
                _ => host.StartGridFtpAsync(),
            });
            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    /// <summary>The URL as a user writes it, at this server or at another port.</summary>
    internal string UrlOf(string path, int? port = null) => _scheme switch
    {
        "root" => $"root://127.0.0.1:{port ?? _port}//{path}",
        "dav" or "davs" => $"{_scheme}://127.0.0.1:{port ?? _port}/{path}",
        _ => $"gsiftp://localhost:{port ?? _port}{Data}/{path}",
    };

    internal string Ref(string path, int? port = null) => $"url:{UrlOf(path, port)}";

    /// <summary>Writes a file that is old enough for its time to count as a version.</summary>
    internal void Write(string path, string text, int year = 2020) =>
        File.SetLastWriteTimeUtc(_folder.Write($"data/{path}", text), new DateTime(year, 1, 1));

    internal string Read(string path) => File.ReadAllText(Path.Combine(Data, path));

    public async ValueTask DisposeAsync()
    {
        if (_daemon is not null)
        {
            await _daemon.DisposeAsync();
        }

        if (_network is not null)
        {
            _network.Kill(entireProcessTree: true);
            await _network.WaitForExitAsync();
            _network.Dispose();
        }

        _folder.Dispose();
    }

    private async Task StartXrootdAsync()
    {
        string server = RequiresToolAttribute.Find(RequiresToolAttribute.Xrootd)!;
        string admin = Directory.CreateDirectory(_folder.Below("admin")).FullName;
        string keys = _folder.Below("keytab");
        ToolDaemon.Run(
            "sh", "-c", "echo y | \"$0\" -k test -u anybody -g anygroup add \"$1\" > /dev/null 2>&1",
            $"{Path.GetDirectoryName(server)}/xrdsssadmin", keys);
        _folder.Write("config", $"""
            all.export /
            oss.localroot {Data}
            all.adminpath {admin}
            all.pidpath {admin}
            xrd.port {_port}
            xrootd.seclib libXrdSec.so
            sec.protocol sss -s {keys}

            """);
        _network = Process.Start(
            new ProcessStartInfo("unshare", ["-rn", "sh", "-ec", Xrootd, server, _folder.Path])
            {
                RedirectStandardOutput = true,
                Environment = { ["PATH"] = $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin" },
            })!;
        Assert.Equal("inside", await _network.StandardOutput.ReadLineAsync());
        foreach (string client in new[] { "xrdcp", "xrdfs" })
        {
            _folder.Write(
                $"bin/{client}",
                $"#!/bin/sh\nexec nsenter -t {_network.Id} -U -n --preserve-credentials "
                + $"'{Path.GetDirectoryName(server)}/{client}' \"$@\"\n",
                executable: true);
        }

        string[] tables = [$"/proc/{_network.Id}/net/tcp", $"/proc/{_network.Id}/net/tcp6"];
        await Until.HoldsAsync(
            () => tables.Where(File.Exists).SelectMany(File.ReadLines)
                .Any(line => line.Contains($":{_port:X4} ", StringComparison.Ordinal)),
            TimeSpan.FromSeconds(30),
            "XRootD listens");
        Options = new()
        {
            Commands = [new() { Schemes = ["root"], Preset = "xrdcp", Paths = [_folder.Below("bin")] }],
            CommandCredentials = [new() { Prefix = UrlOf(""), Owners = ["*"], Variables = [$"XrdSecSSSKT={keys}"] }],
        };
    }

    private async Task StartWebDavAsync()
    {
        string rclone = RequiresToolAttribute.Find(RequiresToolAttribute.Rclone)!;
        string plain = Moves.Private(_folder.Write("plain", $"{Guid.NewGuid():N}\n"));
        (string[] tls, string[] trust) = ([], []);
        if (_scheme == "davs")
        {
            ToolDaemon.Run("sh", "-ec", Certificates, _folder.Path);
            tls = [$"--cert={_folder.Below("localhost.pem")}", $"--key={_folder.Below("localhost.key")}"];
            trust = [$"SSL_CERT_FILE={_folder.Below("ca.pem")}"];
        }

        _daemon = await ToolDaemon.StartAsync(
            "sh",
            _port,
            [
                "-c", "RCLONE_PASS=$(cat \"$0\") exec \"$@\"", plain, rclone, "serve", "webdav", Data, .. tls,
                "--user=ann", "--quiet", $"--addr=127.0.0.1:{_port}", "--dir-cache-time=10ms", "--config=/dev/null",
            ]);
        ToolDaemon.Run("sh", "-c", "\"$0\" obscure - < \"$1\" > \"$2\"", rclone, plain, _folder.Below("password"));
        Options = new()
        {
            Commands = [new() { Schemes = [_scheme], Preset = "rclone", Paths = [Path.GetDirectoryName(rclone)!] }],
            CommandCredentials =
            [
                new()
                {
                    Prefix = UrlOf(""),
                    Owners = ["*"],
                    Variables = ["RCLONE_WEBDAV_USER=ann", .. trust],
                    SecretVariable = "RCLONE_WEBDAV_PASS",
                    SecretFile = Moves.Private(_folder.Below("password")),
                },
            ],
        };
    }

    private async Task StartGridFtpAsync()
    {
        ToolDaemon.Run("sh", "-ec", Certificates, _folder.Path);
        _daemon = await ToolDaemon.StartAsync(
            "env",
            _port,
            [
                .. LoginOf("localhost"), $"GRIDMAP={_folder.Below("gridmap")}",
                RequiresToolAttribute.Find("globus-gridftp-server")!, "-p", $"{_port}", "-c", "/dev/null",
                "-control-interface", "127.0.0.1", "-data-interface", "127.0.0.1", "-disable-usage-stats",
                "-allow-root", "-allow-disabled-login", "-l", _folder.Below("log"),
            ]);
        Options = new()
        {
            CommandCredentials = Array.ConvertAll<int, CommandCredentialOptions>(
                [_port, DeadPort],
                port => new() { Prefix = UrlOf("", port), Owners = ["*"], Variables = LoginOf("user") }),
        };

        string[] LoginOf(string name) =>
        [
            $"X509_CERT_DIR={_folder.Below("trusted")}", $"X509_USER_CERT={_folder.Below($"{name}.pem")}",
            $"X509_USER_KEY={_folder.Below($"{name}.key")}",
        ];
    }
}
