using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Movers;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Plugins;

/// <summary>Where the Python of a script comes from: a venv, environment modules, or conda.</summary>
public sealed class PythonEnvironmentTests : IAsyncLifetime
{
    private const string Python = "/usr/bin/python3";

    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _site;

    public PythonEnvironmentTests() => _site = _net.Add("alpha");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [RequiresTool(Python)]
    public async Task A_script_runs_in_a_venv_with_its_packages()
    {
        string venv = FolderOf("venv/none");
        ToolDaemon.Run(Python, "-m", "venv", "--without-pip", venv);
        string packages = Directory.GetDirectories($"{venv}/lib", "site-packages", SearchOption.AllDirectories)[0];
        await File.WriteAllTextAsync($"{packages}/beam.py", "energy = 7");
        Directory.CreateDirectory($"{packages}/beam-1.2.dist-info");
        await File.WriteAllTextAsync($"{packages}/beam-1.2.dist-info/METADATA", "Name: beam\nVersion: 1.2\n");
        const string Script = "import beam, sys; open('x', 'w').write(f'{sys.prefix} {beam.energy}')";

        Assert.Equal($"{venv} 7", await RunAsync(Script, [], ("venv", venv), ("requires", "beam>=1.1")));
    }

    [RequiresTool(Python, "/etc/profile.d/modules.sh")]
    public async Task A_script_finds_what_environment_modules_set()
    {
        string modules = FolderOf("modules/none");
        _site.WriteOutside("modules/beam/1.2", "#%Module\nsetenv BEAM $env(HOME)/beam\n");
        _site.WriteOutside("modules/mpi", "#%Module\nprereq beam\nsetenv MPI there\n");
        (string, string)[] variables = [("MODULEPATH", modules), ("HOME", "/nowhere")];
        const string Script = "import os; open('x', 'w').write(os.environ['BEAM'] + ' ' + os.environ['MPI'])";

        Assert.Equal("/nowhere/beam there", await RunAsync(Script, variables, ("module", "beam/1.2,mpi")));
        ActivityOutcome.Failed failed = await _site.Fail(Order(Script, variables, ("module", "beam/9")));
        Assert.Contains("Unable to locate a modulefile for 'beam/9'", failed.Message, StringComparison.Ordinal);

        _site.WriteOutside("modules/.profile", "export LANG=POSIX LC_ALL=POSIX\n");
        Assert.Equal("C.UTF-8,,C\n", await RunAsync(
            "import os; os.system('echo $LANG,$LC_ALL,$LC_TIME > x')",
            [("MODULEPATH", modules), ("HOME", modules), ("LC_TIME", "C")],
            ("module", "beam/1.2")));
    }

    [RequiresTool(Python, "conda")]
    [Trait("Tier", "Full")]
    public async Task A_script_runs_in_the_conda_environment_of_a_name_or_a_path()
    {
        string conda = RequiresToolAttribute.Find("conda")!;
        string lab = FolderOf("envs/lab/none");
        _site.WriteOutside("envs/lab/conda-meta/history", "");
        _site.WriteOutside("envs/lab/etc/conda/activate.d/beam.sh", "export BEAM=7\n");
        (string, string)[] variables =
        [
            ("PATH", $"/usr/bin:/bin:{Path.GetDirectoryName(conda)}"), ("CONDA_ENVS_PATH", Path.GetDirectoryName(lab)!),
        ];
        const string Script = "import os; open('x', 'w').write(os.environ['CONDA_PREFIX'] + ' ' + os.environ['BEAM'])";

        Assert.Equal($"{lab} 7", await RunAsync(Script, variables, ("conda", "lab")));
        Assert.Equal($"{lab} 7", await RunAsync(Script, variables, ("conda", lab)));
        Assert.Equal(
            Path.GetFullPath("../..", conda),
            await RunAsync("import sys; open('x', 'w').write(sys.prefix)", variables, ("conda", "base")));
    }

    [RequiresTool(Python)]
    public Task A_parsl_that_is_too_old_is_named() => IsTooOldAsync("parsl", "parsl", "2024.7.29", "2024.8.5");

    [RequiresTool(Python)]
    public Task A_dask_that_is_too_old_is_named() => IsTooOldAsync("dask", "distributed", "2021.3.0", "2022.10");

    [RequiresTool(Python)]
    public async Task The_version_of_Dask_is_found_in_every_layout_without_importing_it()
    {
        string[] layouts =
        [
            "a/distributed-9.1.dist-info/METADATA", "a/distributed-9.1-py3.8.egg-info/PKG-INFO",
            "a/distributed.egg-info/PKG-INFO", "b/distributed-9.1.dist-info/METADATA",
        ];
        foreach ((int index, string metadata) in layouts.Index())
        {
            using TempFolder folder = new();
            folder.Write("a/distributed/__init__.py", "raise SystemExit(1)");
            folder.Write("a/distributed_extra-2.dist-info/METADATA", "Name: distributed_extra\nVersion: 2\n");
            folder.Write(metadata, "Name: distributed\nVersion: 9.1\n");
            _net.Variables["PYTHONPATH"] = $"{folder.Below("a")}:{folder.Below("b")}";

            TestSite site = _net.Add($"site{index}");

            Assert.Equal("distributed 9.1", (await site.Plugin("dask").ReportAsync(CancellationToken.None)).Version);
        }
    }

    private async Task IsTooOldAsync(string plugin, string name, string version, string minimum)
    {
        string package = _site.WriteOutside($"old/{name}-{version}.dist-info/METADATA", $"Version: {version}\n");
        _site.Write("say.py", "");
        ActivitySpec spec = Spec(plugin, ["alpha://say.py"], "x", ("python", Python)).Reads("alpha://say.py") with
        {
            Environment = new Dictionary<string, string> { ["PYTHONPATH"] = Path.GetFullPath("../..", package) },
        };

        Assert.Contains($"{name}>={minimum} (there is {version})", (await _site.Fail(Orders.Single(spec))).Message);
    }

    [Fact]
    public async Task Python_3_6_checks_for_packages()
    {
        Assert.SkipWhen(RequiresToolAttribute.Find("python3.6") is null, "there is no python3.6 on PATH");
        string package = _site.WriteOutside("old/beam_line-1.2.dist-info/METADATA", "Name: beam_line\nVersion: 1.2\n");

        // A pyenv shim runs only if its version is selected.
        (string, string)[] variables = [("PYTHONPATH", Path.GetFullPath("../..", package)), ("PYENV_VERSION", "3.6")];
        (string, string) python = ("python", RequiresToolAttribute.Find("python3.6")!);

        Assert.Equal("", await RunAsync("open('x', 'w')", variables, python, ("requires", "Beam.line==1.*")));
        ActivityOutcome.Failed failed = await _site.Fail(Order("", variables, python, ("requires", "beam-line>2,ray")));
        Assert.Contains("beam-line>2 (there is 1.2), ray (not installed)", failed.Message, StringComparison.Ordinal);
    }

    private string FolderOf(string file) => Path.GetDirectoryName(_site.WriteOutside(file, ""))!;

    private RunOrder Order(
        string script, (string Name, string Value)[] variables, params (string Name, string Value)[] options)
    {
        _site.Write("say.py", script);
        return Orders.Single(Spec("python", ["alpha://say.py"], "x", options).Reads("alpha://say.py") with
        {
            Environment = variables.ToDictionary(one => one.Name, one => one.Value),
        });
    }

    private async Task<string> RunAsync(
        string script, (string Name, string Value)[] variables, params (string Name, string Value)[] options)
    {
        RunOrder order = Order(script, variables, options);
        await _site.Succeed(order);
        return _site.Read($"campaigns/{order.Activity.Campaign}/make/x");
    }
}
