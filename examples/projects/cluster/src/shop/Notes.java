package shop;

import io.swarm4j.Records;
import io.swarm4j.Swarm;
import java.util.List;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Keeps small notes in the cluster's replicated state, so that every member can read them. */
@RestController
class Notes {
  private final Records<String> notes;

  Notes(Swarm swarm) {
    notes = swarm.records("note", Records.Codec.TEXT);
  }

  @PutMapping("/notes/{name}")
  Mono<Long> put(@PathVariable String name) {
    return Mono.fromCallable(() -> notes.put(name, "noted"))
        .subscribeOn(Schedulers.boundedElastic());
  }

  @GetMapping("/notes")
  Mono<List<String>> names() {
    return Mono.fromCallable(() -> notes.list().stream().map(Records.Entry::name).toList())
        .subscribeOn(Schedulers.boundedElastic());
  }
}
