#!/usr/bin/env -S swarm campaign run
using Swarm.Sdk;

var c = new Campaign("peak");
var brain = c.Service("brain").Python("science.py:Brain").Replayable();
var scope = c.Service("scope").Python("scope.py:Scope").Uses("beam").Stateless()
    .Configure(a => a.Env("EPICS_CA_ADDR_LIST", "127.0.0.1").Env("EPICS_CA_AUTO_ADDR_LIST", "NO"));
await using var held = await c.HoldAsync("beam");

Future<double[,]> Points(int round) => c.Step("points", round).Call<double[,]>(brain, "points").ReadOnly();
Future<PythonObject>? kernel = null;
for (int round = 0; round < 30; round++)
{
    double x = await c.Step("choose", round).Call<double>(brain, "choose").ReadOnly();
    var y = c.Step("measure", round).Call<double>(scope, "measure", x).AtMostOnce();
    c.Step("learn", round).Call(brain, "learn", x, y);
    if (round == 10) { kernel = c.Step("tune").Call<PythonObject>("science.py:tune", Points(round)).By("slurm"); }
    if (round == 20) { c.Step("adopt").Call(brain, "adopt", kernel); }
}

double[,] points = await Points(30);
int best = Enumerable.Range(0, 30).MaxBy(i => points[i, 1]);
Console.WriteLine($"the peak is at {points[best, 0]}");
