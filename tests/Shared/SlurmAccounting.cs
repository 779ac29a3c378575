using System.Diagnostics;

namespace Swarm.Tests;

/// <summary>
/// Slurm accounting for a private cluster, with its database in the cluster's folder. The database has no TCP port;
/// slurmdbd listens on loopback, which needs root.
/// </summary>
internal sealed class SlurmAccounting(SlurmCluster cluster, string folder, int port)
{
    /// <summary>The required programs.</summary>
    internal static readonly string[] Tools = ["slurmdbd", "mariadbd", "unshare"];

    // The user may use every QOS except the last.
    private static readonly string[] s_rules =
    [
        "add cluster swarm",
        "add qos one-job set MaxSubmitJobsPerUser=1",
        "add qos one-core set MaxTRESPerJob=cpu=1",
        "add qos two-jobs set MaxSubmitJobsPerUser=2",
        "add qos others",
        "add account lab42 cluster=swarm",
        $"add user {Environment.UserName} account=lab42 qos=normal,one-job,one-core,two-jobs",
        "quit",
    ];

    private readonly string _accountingFolder = Path.Combine(folder, "books");

    /// <summary>The accounting lines of slurm.conf.</summary>
    internal string Configuration => $"""
        AccountingStorageType=accounting_storage/slurmdbd
        AccountingStorageHost=127.0.0.1
        AccountingStoragePort={port}
        AccountingStoragePass={folder}/munge.sock
        AccountingStorageEnforce=associations,limits,qos
        AccountingStorageTRES=gres/gpu
        """;

    /// <summary>Starts the database and slurmdbd, and creates the accounts and limits.</summary>
    /// <param name="started">Receives each process as it starts.</param>
    internal async Task StartAsync(Action<Process> started)
    {
        const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        Directory.CreateDirectory(_accountingFolder, Owner | UnixFileMode.UserExecute);
        await StartDatabaseAsync(started);
        string log = $"{folder}/log/slurmdbd.log";
        string settings = Path.Combine(folder, "slurmdbd.conf");
        await File.WriteAllTextAsync(settings, $"""
            {cluster.PluginSetting}
            AuthType=auth/munge
            AuthInfo=socket={folder}/munge.sock
            DbdHost=localhost
            DbdPort={port}
            SlurmUser={Environment.UserName}
            CommunicationParameters=NoInAddrAny
            LogFile={log}
            PidFile={_accountingFolder}/slurmdbd.pid
            StorageType=accounting_storage/mysql
            StorageHost=localhost
            StorageUser={Environment.UserName}

            """);
        File.SetUnixFileMode(settings, Owner);

        // slurmdbd listens on the address that the host name resolves to.
        started(cluster.StartDaemon(
            "env", $"MYSQL_UNIX_PORT={_accountingFolder}/socket", "unshare", "--uts",
            "sh", "-c", "hostname localhost && exec slurmdbd -D"));
        await cluster.HoldsAsync(
            async () => File.Exists(log) && File.ReadAllText(log).Contains(" started", StringComparison.Ordinal)
                && await cluster.RunAsync("sacctmgr", "-n", "-P", "list", "qos", "format=name") == "normal",
            "slurmdbd");
        await cluster.RunAsync("sh", ["-c", "printf '%s\\n' \"$@\" | sacctmgr -i", "sh", .. s_rules]);
    }

    private async Task StartDatabaseAsync(Action<Process> started)
    {
        string[] database =
        [
            "mariadbd", "--no-defaults", $"--datadir={_accountingFolder}/data", $"--user={Environment.UserName}",
            "--skip-grant-tables", "--innodb-log-file-size=4M", "--innodb-flush-log-at-trx-commit=0",
            "--innodb-flush-method=nosync",
        ];
        Directory.CreateDirectory($"{_accountingFolder}/data");
        const string Tables = "/usr/share/mysql/mysql_system_tables.sql";
        await cluster.RunAsync(
            "sh",
            [
                "-c", $"(echo 'create database mysql;'; echo 'use mysql;'; cat {Tables}) | \"$@\"",
                "sh", .. database, "--bootstrap",
            ]);
        started(cluster.StartDaemon(
            database[0], [.. database[1..], "--skip-networking", $"--socket={_accountingFolder}/socket"]));
        await cluster.HoldsAsync(() => Task.FromResult(File.Exists($"{_accountingFolder}/socket")), "mariadbd");
    }
}
