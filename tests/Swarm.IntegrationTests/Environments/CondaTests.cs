using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Swarm.Agent.Configuration;
using Swarm.Agent.Programs;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Environments;

/// <summary>Conda environments from a channel in a local folder.</summary>
[Trait("Tier", "Full")]
public sealed class CondaTests : EnvironmentTestBase
{
    private const string Packages = "environment.conda";

    private readonly CondaChannel _channel;

    public CondaTests() => _channel = new CondaChannel(Folder);

    private string Channel => _channel.Url;

    private int Builds => File.ReadAllLines(Folder.Below("builds")).Length;

    [RequiresTool("micromamba", "bzip2", "bwrap")]
    public async Task Concurrent_commands_of_every_kind_share_one_build()
    {
        TestSite site = SiteWith("micromamba");
        (string, string) beam = (Packages, "beam<2");
        RunOrder[] all =
        [
            Orders.Single(Line("shell", "beam > x", beam)),
            Orders.Single(Line("shell", "! touch $CONDA_PREFIX/y && beam > x", beam, ("sandbox", "yes"))),
            Orders.Single(Line("map", "beam > \"$SWARM_WORKINGDIR/x\"", beam, ("count", "1"))),
            Orders.Single(Line("pbs", "beam > x", beam)),
            Orders.Single(Line("pbs", "beam > x", beam, ("sandbox", "yes"))),
        ];

        Assert.All(await Task.WhenAll(all.Select(one => RunAsync(site, one))), made => Assert.Equal("1.0 7", made));
        Assert.Equal("conda: beam=1.0=0", FiguresOf(site, all[0]).Environment);
        Assert.Equal("", await ResumeAsync(site, all[0]));
        Assert.Equal(1, Builds);
    }

    [RequiresTool("micromamba", "bzip2")]
    public Task Micromamba_builds_from_packages_and_files() => BuildsFromEachSourceAsync("micromamba");

    [RequiresTool("conda", "bzip2")]
    public Task Conda_builds_from_packages_and_files() => BuildsFromEachSourceAsync("conda");

    [RequiresTool("micromamba", "bzip2")]
    public Task Mamba_2_is_driven_like_micromamba() => BuildsFromEachSourceAsync("micromamba", name: "mamba");

    [RequiresTool("conda", "bzip2")]
    public Task Mamba_1_is_driven_like_the_conda_that_it_wraps() => BuildsFromEachSourceAsync("conda", name: "mamba");

    [RequiresTool("micromamba", "bzip2")]
    public async Task A_build_keeps_its_temporary_files_below_the_root_of_the_agent()
    {
        TestSite site = SiteWith("micromamba", $"mktemp > {Folder.Below("made")}");

        await RunAsync(site, Line("shell", "beam > x", (Packages, "beam")));

        Assert.StartsWith(site.Folders.Scratch, File.ReadAllText(Folder.Below("made")), StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(site.Folders.Scratch));
    }

    [RequiresTool("micromamba", "bzip2", "/usr/bin/python3")]
    public async Task Neither_a_build_nor_a_step_sees_the_packages_in_the_home_folder()
    {
        const string Ask = "/usr/bin/python3 -c 'import site; print(site.ENABLE_USER_SITE)'";
        TestSite site = SiteWith("micromamba", $"{Ask} > {Folder.Below("build")}");

        Assert.Equal("False", await RunAsync(site, Line("shell", $"{Ask} > x", (Packages, "beam"))));
        Assert.Equal("False\n", File.ReadAllText(Folder.Below("build")));
        Assert.Equal("True", await RunAsync(site, Line("shell", $"{Ask} > x")));
    }

    [RequiresTool("micromamba", "bzip2")]
    public async Task An_interrupted_build_is_not_used()
    {
        string hang = Folder.Write("hang", "");
        TestSite site = SiteWith("micromamba", $"[ -e {hang} ] && rm {hang} && touch {hang}.began && sleep 300");
        RunOrder first = Orders.Single(Line("shell", "beam > x", (Packages, "beam")));
        _ = site.Start(first);
        await TempFolder.WaitForFileAsync($"{hang}.began");
        string half = Directory.GetDirectories(site.Folders.Environments).Single(one => Directory.Exists($"{one}/bin"));

        site.Runner.Cancel(first.Activity, first.Attempt, "canceled");
        await site.WaitUntilIdleAsync();

        // This is what a crash of the agent leaves.
        Directory.CreateDirectory($"{half}/conda-meta");
        Assert.Equal("2.0 7", await RunAsync(site, first.Spec));
        Assert.Equal(2, Builds);
    }

    [RequiresTool("micromamba", "bzip2")]
    public async Task An_unknown_package_and_a_missing_tool_are_explained()
    {
        RunOrder order = Orders.Single(Line("shell", "true > x", (Packages, "no-such-beam")));
        TestSite without = Net.Add("beta", new ExecutionOptions { Conda = new() { Program = Folder.Below("none") } });

        Assert.Contains("no-such-beam", (await SiteWith("micromamba").Fail(order)).Message, StringComparison.Ordinal);
        Assert.StartsWith(
            "there is neither micromamba nor conda", (await without.Fail(order)).Message, StringComparison.Ordinal);
    }

    [RequiresTool("micromamba", "bzip2", "/usr/bin/pip3")]
    public async Task The_pip_section_of_a_file_is_installed_and_recorded()
    {
        // These packages make the environment a venv of the host's Python, so the host's pip installs into it.
        Folder.Write("pip/pyvenv.cfg", "home = /usr/bin\ninclude-system-site-packages = true\n");
        Directory.CreateDirectory(Folder.Below("pip/bin"));
        File.Copy("/usr/bin/python3", Folder.Below("pip/bin/python"));
        _channel.Pack("python", "3.11", "pip", "bin/python");
        _channel.Pack("pip", "1.0", "pip", "pyvenv.cfg");
        Folder.Write("wheel/beamlet.py", "print('from pip')\n");
        Folder.Write("wheel/beamlet-3.dist-info/METADATA", "Metadata-Version: 2.1\nName: beamlet\nVersion: 3\n");
        Folder.Write("wheel/beamlet-3.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\n");
        Folder.Write("wheel/beamlet-3.dist-info/RECORD", "");
        string wheel = Folder.Below("beamlet-3-py3-none-any.whl");
        await ZipFile.CreateFromDirectoryAsync(Folder.Below("wheel"), wheel);
        TestSite site = SiteWith("micromamba");
        site.Write("env.yaml", $"channels: ['{Channel}']\ndependencies: [pip, {{pip: [--no-index, '{wheel}']}}]\n");
        const string Reference = "alpha://env.yaml";
        RunOrder order = Orders.Single(
            Line("shell", "python -m beamlet > x", ("environment.conda-file", Reference)).Reads(Reference));

        Assert.Equal("from pip", await RunAsync(site, order));
        Assert.Contains("beamlet==3", FiguresOf(site, order).Environment, StringComparison.Ordinal);
    }

    [RequiresTool("micromamba", "bzip2")]
    public async Task A_lock_file_is_used_only_on_its_platform()
    {
        string own = RuntimeInformation.OSArchitecture == Architecture.X64 ? "linux-64" : "linux-aarch64";
        TestSite site = SiteWith("micromamba");
        JsonNode beam = _channel.Index["beam-1.0-0.tar.bz2"]!;
        string package = Folder.Below("channel/noarch/beam-1.0-0.tar.bz2");
        Directory.CreateDirectory(Folder.Below("channel/osx-arm64"));
        File.Copy(package, Folder.Below("channel/osx-arm64/beam-1.0-0.tar.bz2"));

        string here = await RunAsync(site, From("here.yml", LockFor(own)));
        ActivityOutcome.Failed empty = await site.Fail(From("mac.yml", LockFor("osx-arm64")));
        ActivityOutcome.Failed foreign =
            await site.Fail(From("mac.txt", $"@EXPLICIT\n{Channel}/osx-arm64/beam-1.0-0.tar.bz2\n"));

        Assert.Equal("1.0 7", here);
        Assert.StartsWith($"its conda file has no packages for {own};", empty.Message, StringComparison.Ordinal);
        Assert.StartsWith("its conda file has packages for osx-arm64", foreign.Message, StringComparison.Ordinal);

        RunOrder From(string file, string text)
        {
            site.Write(file, text);
            string reference = $"alpha://{file}";
            return Orders.Single(Line("shell", "beam > x", ("environment.conda-file", reference)).Reads(reference));
        }

        string LockFor(string platform) => $$"""
            version: 1
            metadata:
              content_hash: { {{platform}}: x }
              channels: [{url: '{{Channel}}', used_env_vars: []}]
              platforms: [{{platform}}]
              sources: [env.yaml]
            package:
            - name: beam
              version: '1.0'
              manager: conda
              platform: {{platform}}
              dependencies: {}
              url: file://{{package}}
              hash: {sha256: {{beam["sha256"]}} }
              category: main
              optional: false
            """;
    }

    [RequiresTool("micromamba", "bzip2")]
    public Task Micromamba_replaces_a_purged_environment() => ReplacesAfterPurgeAsync("micromamba");

    [RequiresTool("conda", "bzip2")]
    public Task Conda_replaces_a_purged_environment() => ReplacesAfterPurgeAsync("conda");

    [RequiresTool("micromamba", "bzip2")]
    public async Task An_environment_with_an_empty_mark_is_used_until_it_loses_a_file()
    {
        Net.ProgramTime = new SteppedTime();
        TestSite site = SiteWith("micromamba");
        ActivitySpec spec = Line("shell", "beam && echo $CONDA_PREFIX > x", (Packages, "beam"));
        string first = await RunAsync(site, spec);

        File.WriteAllText($"{first}.complete", "");
        Assert.Equal((first, 1), (await RunAsync(site, spec), Builds));

        File.WriteAllText($"{first}.complete", "");
        Purge(site);
        Assert.Equal($"{first}-1", await RunAsync(site, spec));
    }

    [RequiresTool("micromamba", "bzip2")]
    public async Task A_replacement_takes_another_version_if_it_must_and_old_ones_do_not_pile_up()
    {
        Net.ProgramTime = new SteppedTime();
        TestSite site = SiteWith("micromamba");
        string elsewhere = Directory.CreateDirectory(Folder.Below("elsewhere")).FullName;
        Directory.CreateSymbolicLink(site.Folders.Environments, elsewhere);
        ActivitySpec spec = Line("shell", "beam > x", (Packages, "beam"));
        await RunAsync(site, spec);
        _channel.Index.Clear();
        _channel.AddPackage("3.0");

        for (int i = 0; i < 3; i++)
        {
            Purge(site);
            Assert.Equal("3.0 7", await RunAsync(site, spec));
        }

        Assert.Equal(3, Directory.GetFiles(elsewhere, "*.complete").Length);
    }

    [RequiresTool("micromamba", "bzip2")]
    public async Task An_activity_with_GPUs_gets_the_builds_for_CUDA_on_a_host_without_a_driver()
    {
        TestSite site = SiteWith("micromamba");
        foreach (string cuda in new[] { "12", "13" })
        {
            _channel.Depends = [$"__cuda >={cuda}"];
            _channel.AddPackage(cuda);
        }

        CondaOptions newer = new() { Program = Folder.Below("bin/micromamba"), Channels = [Channel], Cuda = "13.1" };
        ActivitySpec plain = Line("shell", "beam > x", (Packages, "beam"));
        ActivitySpec train = plain with { Resources = new Resources(Gpus: 1) };
        Dictionary<string, string> own = new() { ["CONDA_OVERRIDE_CUDA"] = "13" };

        Assert.Equal("13 7", await RunAsync(Net.Add("beta", new ExecutionOptions { Conda = newer }), train));
        Assert.Equal("13 7", await RunAsync(site, plain with { Environment = own }));
        if (!File.Exists(GpuDevices.Nvidia) && !File.Exists(GpuDevices.Amd))
        {
            Assert.Equal(["2.0 7", "12 7"], [await RunAsync(site, plain), await RunAsync(site, train)]);
        }
    }

    [RequiresTool("micromamba", "bzip2")]
    public async Task An_environment_that_already_has_CUDA_also_serves_activities_with_GPUs()
    {
        TestSite site = SiteWith("micromamba");
        _channel.Pack("beam-cuda", "1.0", "1.0", "bin/beam");
        ActivitySpec plain = Line("shell", "beam > x", (Packages, "beam-cuda"));

        await RunAsync(site, plain);
        await RunAsync(site, plain with { Resources = new Resources(Gpus: 1) });

        Assert.Equal(1, Builds);
    }

    [RequiresTool("micromamba", "bzip2")]
    public async Task A_channel_whose_terms_are_not_accepted_is_explained()
    {
        TestSite site = SiteWith("micromamba", "echo CondaToSNonInteractiveError: >&2; exit 1");

        ActivityOutcome.Failed failed = await site.Fail(Orders.Single(Line("shell", "true", (Packages, "beam"))));

        Assert.Contains("the channels of the agent's .condarc", failed.Message, StringComparison.Ordinal);
    }

    // It also reaches the package cache.
    private static void Purge(TestSite site) =>
        Array.ForEach(Directory.GetFiles(site.Folders.Environments, "beam", SearchOption.AllDirectories), File.Delete);

    private async Task ReplacesAfterPurgeAsync(string tool)
    {
        // By this clock a check takes no time, so each attempt makes one.
        Net.ProgramTime = new SteppedTime();
        TestSite site = SiteWith(tool);
        RunOrder first = Orders.Single(Line("shell", "echo $CONDA_PREFIX > x", (Packages, "beam")));
        string folder = await RunAsync(site, first);
        _channel.AddPackage("3.0");

        Purge(site);

        Assert.Equal("2.0 7", await RunAsync(site, Line("shell", "beam > x", (Packages, "beam"))));
        Assert.Equal(("", 2), (await ResumeAsync(site, first), Builds));
        Assert.True(File.Exists($"{folder}/etc/conda/activate.d/beam.sh"), "a running job keeps what it had");
    }

    private async Task BuildsFromEachSourceAsync(string tool, string? name = null)
    {
        TestSite site = SiteWith(tool, name: name);
        Task<string> FromAsync(string file, string text)
        {
            site.Write(file, text);
            string reference = $"alpha://{file}";
            return RunAsync(
                site, Line("shell", "echo $(beam) $MORE > x", ("environment.conda-file", reference)).Reads(reference));
        }

        Assert.Equal("2.0 7", await RunAsync(site, Line("shell", "beam > x", (Packages, $"{Channel}::beam"))));
        Assert.Equal(
            "1.0 7 yes",
            await FromAsync(
                "env.yaml",
                $"name: a\nchannels: ['{Channel}']\ndependencies: [beam=1]\nvariables:\n  MORE: 'yes'\n"));
        Assert.Equal("1.0 7", await FromAsync("env.lock", $"@EXPLICIT\n{Channel}/noarch/beam-1.0-0.tar.bz2\n"));
    }

    private TestSite SiteWith(string tool, string afterBuild = "", string? name = null)
    {
        Array.ForEach(["1.0", "2.0"], _channel.AddPackage);
        string program = _channel.WriteTool(tool, afterBuild, name);
        return Net.Add("alpha", new ExecutionOptions { Conda = new() { Program = program, Channels = [Channel] } });
    }
}
