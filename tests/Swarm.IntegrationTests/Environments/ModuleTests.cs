using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Environments;
using Swarm.Analysis.Findings;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Environments;

/// <summary>Activities with the modules of Lmod and of Environment Modules.</summary>
[Trait("Tier", "Full")]
public sealed class ModuleTests : EnvironmentTestBase
{
    private const string Option = "environment.modules";

    private static string LmodHome =>
        Path.GetFullPath("../..", RequiresToolAttribute.Find(RequiresToolAttribute.Lmod)!);

    [RequiresTool(RequiresToolAttribute.Lmod, "lua5.3", "bwrap", "python3")]
    public async Task Every_kind_of_command_gets_the_modules_of_Lmod()
    {
        AddLua("1.0");
        TestSite site = Net.Add("alpha", OptionsFor(LmodHome) with { SandboxShows = [Folder.Path] });
        (string, string) beam = (Option, "beam");
        ActivitySpec[] all =
        [
            Line("shell", "beam > x", beam),
            Line("shell", "beam > x", beam, ("sandbox", "yes")),
            Line("shell", "beam > x", beam) with { Environment = new Dictionary<string, string> { ["PATH"] = "/bin" } },
            Line("map", "beam > \"$SWARM_WORKINGDIR/x\"", beam, ("count", "1")),
            Line("pbs", "beam > x", beam),
            Orders.Spec("python", ["-c", "import os; os.system('beam > x')"], "x", beam),
        ];

        Assert.All(await Task.WhenAll(all.Select(spec => RunAsync(site, spec))), made => Assert.Equal("1.0 7", made));
    }

    [RequiresTool(RequiresToolAttribute.Lmod, "lua5.3")]
    public async Task A_new_default_version_is_recorded_and_prevents_reuse()
    {
        AddLua("1.0");
        TestSite site = Net.Add("alpha", OptionsFor(LmodHome));
        ActivitySpec spec = Line("shell", "beam > x", (Option, "beam"));
        RunOrder[] runs = [.. Enumerable.Range(0, 3).Select(_ => Orders.Single(spec with { IsRepeatable = true }))];
        RunOrder plain = Orders.Single(spec);
        await site.Succeed(plain);
        await site.Succeed(runs[0]);
        await site.Succeed(runs[1]);
        Assert.Equal("modules: beam/1.0", FiguresOf(site, plain).Environment);
        Assert.True(FiguresOf(site, runs[1]).IsReused);
        Assert.Equal(["", ""], [await ResumeAsync(site, plain), await ResumeAsync(site, runs[0])]);

        AddLua("2.0");

        Assert.Equal("its modules, conda packages or image changed", await ResumeAsync(site, plain));
        Assert.Equal("its program or environment on alpha changed", await ResumeAsync(site, runs[0]));
        Assert.Equal("2.0 7", await RunAsync(site, runs[2]));
    }

    [RequiresTool(RequiresToolAttribute.Lmod, "lua5.3")]
    public async Task An_unknown_module_is_named_and_left_to_another_agent()
    {
        AddLua("1.0");
        ActivityOutcome.Failed failed = await Net.Add("alpha", OptionsFor(LmodHome))
            .Fail(Orders.Single(Line("shell", "true > x", (Option, "beam beam/9"))));

        Assert.Equal(ErrorCode.PluginRefused, failed.Code);
        Diagnosis diagnosis = FailureClassifier.Of(failed.Code, failed.Message, failed.Facts);
        Assert.Equal(
            ("missing-module", "cannot load the module beam/9; compare with 'module avail' on this agent"),
            (diagnosis.Rule.Id, diagnosis.Evidence));
        Assert.Contains("\"beam/9\"", failed.Message, StringComparison.Ordinal);
    }

    [RequiresTool("/etc/profile.d/modules.sh")]
    public async Task The_module_system_of_the_system_profile_is_the_default()
    {
        Folder.Write("modules/beam/1.2", "#%Module\nsetenv BEAM 7\n");
        TestSite site = Net.Add("alpha", OptionsFor(null));

        Assert.Equal(
            $"7 {Environment.GetEnvironmentVariable("PATH")}",
            await RunAsync(site, Line("shell", "echo \"$BEAM $PATH\" > x", (Option, "beam"))));
        Assert.Contains(
            "'nothing'",
            (await site.Fail(Orders.Single(Line("shell", "true > x", (Option, "nothing beam"))))).Message,
            StringComparison.Ordinal);
    }

    [RequiresTool(RequiresToolAttribute.Lmod, "lua5.3", "/etc/profile.d/modules.sh")]
    public async Task The_script_of_a_batch_job_can_load_modules_itself()
    {
        AddLua("1.0");
        Folder.Write("modules/lens/1", "#%Module\nsetenv LENS 3\n");
        (TestSite lmod, TestSite tcl) = (Net.Add("alpha", OptionsFor(LmodHome)), Net.Add("beta", OptionsFor(null)));

        Assert.Equal("1.0 7", await RunAsync(lmod, Job("module load beam; module list; beam > x")));
        ActivitySpec purge = Orders.Spec(
            "pbs", ["module purge; type beam || echo gone > x"], "x", ("shell", "/bin/bash"),
            ("environment.modules", "beam"));
        Assert.Equal("gone", await RunAsync(lmod, purge));
        Assert.Equal("3", await RunAsync(tcl, Job("module load lens; module list; echo $LENS > x")));
        Assert.Equal(ErrorCode.ExitCode, (await lmod.Fail(Orders.Single(Job("module load none; touch x")))).Code);

        static ActivitySpec Job(string script) =>
            Orders.Spec("pbs", [$"set -euo pipefail; {script}"], "x", ("shell", "/bin/bash"));
    }

    [Fact]
    public void The_profile_script_of_a_removed_module_system_does_not_count()
    {
        string script = Folder.Write("modules.sh", $". {Folder.Below("system")}/init/$shell\n");
        Assert.False(EnvironmentTools.SetsUpModules(script));
        Assert.False(EnvironmentTools.SetsUpModules(Folder.Below("dangling-lmod.sh")));
        Assert.True(EnvironmentTools.SetsUpModules(Folder.Write("z00_lmod.sh", ". $SITE/lmod/init/bash\n")));

        Folder.Write("system/init/bash", "");

        Assert.True(EnvironmentTools.SetsUpModules(script));
    }

    [RequiresTool(RequiresToolAttribute.Lmod, "lua5.3")]
    public async Task The_default_modules_of_the_site_come_first_and_a_job_has_reset_and_ml()
    {
        AddLua("1.0");
        Folder.Write("modules/site/1.lua", "setenv('SITE', 'here')\n");
        Folder.Write("lmod/init/bash", $"export LMOD_SYSTEM_DEFAULT_MODULES=site\n. {LmodHome}/init/bash\n");
        TestSite site = Net.Add("alpha", OptionsFor(Folder.Below("lmod")));
        const string Show = "echo $SITE $LOADEDMODULES > x";

        Assert.Equal("here site/1:beam/1.0", await RunAsync(site, Line("shell", Show, (Option, "beam"))));
        Assert.Equal("here site/1:beam/1.0", await RunAsync(site, Job("ml beam")));
        Assert.Equal("here site/1", await RunAsync(site, Job("module load beam; module reset")));

        static ActivitySpec Job(string script) =>
            Orders.Spec("pbs", [$"set -euo pipefail; {script}; {Show}"], "x", ("shell", "/bin/bash"));
    }

    private ExecutionOptions OptionsFor(string? home) =>
        new() { Modules = new ModuleOptions { Home = home, Paths = [Folder.Below("modules")] } };

    private void AddLua(string version)
    {
        Folder.Write($"{version}/beam", $"#!/bin/sh\necho {version} $BEAM\n", executable: true);
        Folder.Write(
            $"modules/beam/{version}.lua", $"prepend_path('PATH', '{Folder.Below(version)}')\nsetenv('BEAM', '7')\n");
    }
}
