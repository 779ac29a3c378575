using System.Text.Json;
using Swarm.Agent.Configuration;
using Swarm.IntegrationTests.Environments;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Movers;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary><c>swarm activity debug</c> provides an attempt's software and external inputs with real tools.</summary>
[Trait("Tier", "Full")]
public sealed class DebugSoftwareTests : IAsyncLifetime
{
    private TestHome Home { get; } = new();

    private TempFolder Folder { get; } = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await Home.DisposeAsync();
        Folder.Dispose();
    }

    [RequiresTool("nats-server", "tmux", "micromamba", "conda", "bzip2")]
    public async Task Conda_packages_have_the_recorded_versions_while_those_exist()
    {
        CondaChannel channel = new(Folder);
        channel.AddPackage("1.0");
        Use(channel.WriteTool("micromamba"));
        Home.File("env.yaml", $"channels: ['{channel.Url}']\ndependencies: [beam]\nvariables: {{MORE: more}}\n");
        await FailAsync("""
            c.Step("list").Bash("beam; exit 3").Conda("beam");
            c.Step("file").Bash("echo $(beam) ${MORE-}; exit 3").Conda("env.yaml");
            """);
        channel.AddPackage("2.0");

        foreach (string tool in new[] { "conda", "micromamba" })
        {
            Use(channel.WriteTool(tool));
            await AssertRunAsync("list", "1.0 7");
            await AssertRunAsync("file", "1.0 7 more");
        }

        Home.File(".bashrc", "PATH=/usr/bin:/bin\n");
        await AssertShellAsync("list", "beam", "1.0 7");

        channel.Index.Clear();
        channel.AddPackage("2.0");
        await AssertRunAsync("list", "2.0 7", "the recorded version is not available", "missing here: beam=1.0=0");
        Use(Folder.Below("absent"));
        await AssertRunAsync("file", "", "its conda environment is not reproduced", "install one");

        void Use(string tool) => Configure($"execution:\n  conda: {{program: {tool}, channels: ['{channel.Url}']}}");
    }

    [RequiresTool("nats-server", "/etc/profile.d/modules.sh")]
    public async Task Modules_have_the_recorded_versions_while_those_exist()
    {
        string first = Add("1");
        Configure($"execution:\n  modules: {{paths: [{Folder.Below("modules")}]}}");
        await FailAsync("""c.Step("use").Bash("echo $(printenv BEAM STRAY); exit 3").Modules("beam");""");
        string second = Add("2");

        await AssertRunAsync("use", "1");
        File.Delete(first);
        await AssertRunAsync("use", "2", "cannot load the module beam/1");
        File.Delete(second);
        await AssertRunAsync("use", "stray", "its list of modules is not reproduced", "module avail");

        string Add(string version) => Folder.Write($"modules/beam/{version}", $"#%Module\nsetenv BEAM {version}\n");
    }

    [RequiresTool("nats-server", "tmux", "python3", "micromamba")]
    public async Task Python_gets_its_named_environment()
    {
        string lab = Folder.Below("lab");
        ToolDaemon.Run("python3", "-m", "venv", "--without-pip", lab);
        Folder.Write("lab/conda-meta/history", "");
        Home.File("p.py", "import sys\nprint('in', sys.prefix.endswith('/lab'))\nsys.exit(3)\n");
        await FailAsync($"""
            c.Step("venv").Python("p.py").With("venv", "{lab}");
            c.Step("conda").Python("p.py").With("conda", "{lab}");
            """);

        foreach (string activity in new[] { "venv", "conda" })
        {
            await AssertRunAsync(activity, "in True");
            await AssertShellAsync(activity, "python3 p.py", "in True");
        }

        Directory.Delete(lab, recursive: true);
        await AssertRunAsync("venv", "in False", "its Python environment is not reproduced", lab);
    }

    [RequiresTool("nats-server", "tmux", "docker-registry", "skopeo", "podman", "runc", AsRoot = true)]
    [Trait("User", "Root")]
    public Task Podman_runs_the_recorded_image() => RunsTheRecordedImageAsync(PrivatePodman.OptionsIn(Folder));

    [RequiresTool("nats-server", "tmux", "docker-registry", "skopeo", "apptainer")]
    public Task Apptainer_runs_the_recorded_image() => RunsTheRecordedImageAsync(LocalApptainer.Options);

    [RequiresTool("nats-server", "rsync", "vsftpd")]
    public async Task External_inputs_are_fetched_with_the_credentials_of_the_user()
    {
        await using RsyncHost rsync = await RsyncHost.StartAsync();
        await using FtpHost ftp = await FtpHost.StartAsync(Folder);
        rsync.Write("set/deep/a", "one "u8.ToArray());
        Configure($"movers: {{rsyncPasswordFile: {rsync.PasswordFile}}}");
        await FailAsync($"""
            c.Step("use").Bash("cat set/deep/a b; exit 3")
                .Reads("{rsync.Ref("set")}", "{ftp.UrlOf(Folder.Write("b", "two"))}");
            """);

        await AssertRunAsync("use", "one two");
        rsync.SetPassword("wrong");
        (await RunAsync("activity", "debug", "debug/use", "--run")).AssertRefused(4, "'set'", "rsyncPasswordFile");
    }

    private async Task RunsTheRecordedImageAsync(ExecutionOptions runtime)
    {
        int port = LoopbackPort.Reserve();
        string image = $"docker://127.0.0.1:{port}/lab/tool:1";
        string server = Folder.Write("server.yml", $$"""
            version: 0.1
            log: {level: error, accesslog: {disabled: true} }
            storage: {filesystem: {rootdirectory: {{Folder.Below("store")}} } }
            http: {addr: '127.0.0.1:{{port}}'}
            """);
        await using ToolDaemon registry = await ToolDaemon.StartAsync("docker-registry", port, "serve", server);
        await PushAsync("one");
        Configure($$"""
            execution:
              containers: {{JsonSerializer.Serialize(runtime.Containers)}}
              containerRun: {{JsonSerializer.Serialize(runtime.ContainerRun)}}
              registries: [{prefix: '127.0.0.1:{{port}}', insecure: true}]
            """);
        await FailAsync($"""
            string line = "echo $(cat /word) $TEXT $API_TOKEN $STRAY > x; cat x; exit 3";
            c.Step("pulled").Plugin("shell", line).With("shell", "/bin/sh").Container("{image}")
                .Env("TEXT", "it's $HOME").Env("API_TOKEN", "hunter22");
            c.Step("file").Plugin("shell", line).With("shell", "/bin/sh").Container("one.tar");
            """);
        await PushAsync("two");

        await AssertRunAsync("pulled", "one it's $HOME my-own");
        Assert.All(
            Directory.GetFiles(Home.File("debug-pulled")),
            file => Assert.DoesNotContain("my-own", File.ReadAllText(file), StringComparison.Ordinal));
        await AssertRunAsync("file", "one");
        await AssertShellAsync("file", "echo $(cat /word) and $(../../run.sh)", "one and one");

        Home.File("debug-file/script.sh", "echo begun; sleep 600; exit 3");
        await using TestTerminal terminal = await TestTerminal.StartAsync(Home, "debug-file/run.sh");
        await terminal.WaitForTextAsync("begun");
        await terminal.PressAsync("C-c");
        Assert.Equal(130, await terminal.WaitForExitAsync());

        Configure("execution: {containers: [absent]}");
        await AssertRunAsync("file", "my-own stray", "there is no 'absent' to run containers with; install it");

        Task PushAsync(string word) => PrivatePodman.MakeAsync(
            Folder,
            $"""
            mkdir -p r; echo {word} > r/word
            {PrivatePodman.SmallImage}
            skopeo copy --quiet --dest-no-creds --dest-tls-verify=false tarball:image.tar {image}
            """,
            Home.File($"{word}.tar"));
    }

    private void Configure(string yaml) => Folder.Write("swarm/local.yaml", yaml + "\n");

    private async Task FailAsync(string activities)
    {
        // An unfinished campaign keeps the agent running with its first settings.
        (await RunAsync("campaign", "run", Write("hold", """c.Approval("hold");"""), "--detach")).AssertSuccess();
        CommandResult run = await RunAsync("campaign", "run", Write("debug", activities));
        Assert.True(run.Output.Contains("exit code 3", StringComparison.Ordinal), run.Output + run.Error);

        string Write(string name, string lines) =>
            Home.File($"{name}.cs", $"var c = new Swarm.Sdk.Campaign(\"{name}\");\n{lines}\nawait c.DispatchAsync();");
    }

    private async Task AssertRunAsync(string activity, string output, params string[] warnings)
    {
        CommandResult run = await RunAsync("activity", "debug", $"debug/{activity}", "--run");
        Assert.True(
            (run.ExitCode, run.Output) == (3, output) && Says("Warning") == (warnings.Length > 0) && warnings.All(Says),
            $"ended with {run.ExitCode}\n{run.Output}\n{run.Error}");

        bool Says(string text) => run.Error.Contains(text, StringComparison.Ordinal);
    }

    private async Task AssertShellAsync(string activity, string line, string output)
    {
        await using TestTerminal terminal = await TestTerminal.StartAsync(
            Home,
            [
                "env", "SHELL=/bin/bash", $"HOME={Home.Folder}", $"XDG_CONFIG_HOME={Folder.Path}",
                .. SwarmBinary.Command, "activity", "debug", $"debug/{activity}", "--local",
            ]);
        await terminal.WaitForTextAsync("'exit' leaves it");
        await terminal.PressAsync($"{line}; test -t 0 && exit 7", "Enter");
        await terminal.WaitForTextAsync(output);
        Assert.Equal(7, await terminal.WaitForExitAsync());
    }

    private async Task<CommandResult> RunAsync(params string[] arguments)
    {
        await using ChildProgram program = Home.Start(
            [.. arguments, "--local"],
            new("XDG_CONFIG_HOME", Folder.Path),
            new("STRAY", "stray"),
            new("API_TOKEN", "my-own"));
        return await program.WaitAsync(TimeSpan.FromMinutes(2));
    }
}
